namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>
/// Tells an outage of a whole family, such as a stalled journal, from any number of broken participants. Failed attempts look the same in
/// both, so it probes the participant that has last worked. Only if that one is silent too does the family's queue close. Not thread-safe.
/// </summary>
/// <remarks>Without this check, a stall would make each entity a suspect, and their probes could overload the cluster.</remarks>
internal sealed class OutageCheck(CommitSettings settings)
{
    private const int MaxFamilies = 1024;

    // For each family, the participants of its last successful attempt. It outlasts the queue, which ends with its last call.
    private readonly Dictionary<string, IReadOnlyList<string>> _lastWorking = [];

    public void Succeeded(CallQueue queue, Ticket ticket)
    {
        if (queue.Key.Scope != CallQueue.Scope.Family)
            return;
        if (_lastWorking.Count >= MaxFamilies)
            _lastWorking.Clear();
        _lastWorking[queue.Key.Name] = ticket.Participants;
    }

    public void Failed(TimeSpan now, CallQueue queue, Ticket ticket, Effects effects)
    {
        var isDue = queue.Key.Scope == CallQueue.Scope.Family && now >= queue.CheckAt && queue.MayHaveFailedSince(ticket.AdmittedAt!.Value);
        if (!isDue || !_lastWorking.TryGetValue(queue.Key.Name, out var working))
            return;
        queue.CheckAt = null;

        // A slow answer counts as none, because then the load is too high.
        var probed = working.First(name => CallQueue.FamilyOf(name) == queue.Key.Name);
        effects.Tell(new ProbeDue(probed, settings.ResponseTimeout) { Family = queue });
    }

    public void Probed(TimeSpan now, CallQueue family, bool hasResponded)
    {
        family.CheckAt = now + settings.MaxProbePause;
        if (!hasResponded && family.MayHaveFailedSince(now - settings.ResponseTimeout))
            family.Close();
    }
}
