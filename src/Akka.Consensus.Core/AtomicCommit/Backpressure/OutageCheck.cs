namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>
/// Tells an outage of a whole family, such as a stalled journal, from any number of broken participants. Failed attempts look the same in
/// both, so it probes the participant that has last worked. Only if that one is silent too does the family's lane close. Not thread-safe.
/// </summary>
internal sealed class OutageCheck(CommitSettings settings)
{
    private const int MaxFamilies = 1024;

    // For each family, the participants of its last successful attempt. It outlasts the lane, which ends with its last call.
    private readonly Dictionary<string, IReadOnlyList<string>> _lastWorking = [];

    public void Succeeded(Lane lane, Ticket ticket)
    {
        if (lane.Key.Scope != Lane.Scope.Family)
            return;
        if (_lastWorking.Count >= MaxFamilies)
            _lastWorking.Clear();
        _lastWorking[lane.Key.Name] = ticket.Participants;
    }

    public void Failed(TimeSpan now, Lane lane, Ticket ticket, Effects effects)
    {
        var isDue = lane.Key.Scope == Lane.Scope.Family && now >= lane.CheckAt && lane.MayHaveFailedSince(ticket.AdmittedAt!.Value);
        if (!isDue || !_lastWorking.TryGetValue(lane.Key.Name, out var working))
            return;
        lane.CheckAt = null;

        // A slow answer counts as none, because then the load is too high.
        effects.Tell(new ProbeDue(working.First(name => Lane.FamilyOf(name) == lane.Key.Name), settings.ResponseTimeout) { Family = lane });
    }

    public void Probed(TimeSpan now, Lane family, bool hasResponded)
    {
        family.CheckAt = now + settings.MaxProbePause;
        if (!hasResponded && family.MayHaveFailedSince(now - settings.ResponseTimeout))
            family.Close();
    }
}
