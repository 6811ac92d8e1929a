namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>
/// Holds the <see cref="Forget"/> of an attempt briefly, so that it can travel with the participant's next <see cref="Prepare"/>. If it is
/// lost, the participant acknowledges again. Not thread-safe.
/// </summary>
internal sealed class DeferredForgets(CommitSettings settings)
{
    private const int MaxPerParticipant = 32;

    private readonly Dictionary<string, List<TransactionId>> _ids = [];
    private readonly Queue<(string Participant, List<TransactionId> Ids, TimeSpan DueAt)> _due = new();

    public bool IsEmpty => _due.Count == 0;

    public void Add(TimeSpan decidedAt, string participant, TransactionId id)
    {
        if (!_ids.TryGetValue(participant, out var ids) || ids.Count == MaxPerParticipant)
            _due.Enqueue((participant, _ids[participant] = ids = [], decidedAt + settings.ForgetDelay));
        ids.Add(id);
    }

    public TransactionId[] Take(string participant)
    {
        if (!_ids.Remove(participant, out var ids))
            return [];
        var taken = ids.ToArray();
        ids.Clear();
        return taken;
    }

    /// <summary>Sends those that are due at this time.</summary>
    public void Send(TimeSpan time, Effects effects)
    {
        while (_due.TryPeek(out var next) && next.DueAt <= time)
        {
            _due.Dequeue();
            if (_ids.GetValueOrDefault(next.Participant) == next.Ids)
                _ids.Remove(next.Participant);
            foreach (var id in next.Ids)
                effects.SendWhenDurable(new RoleAddress(Role.Participant, next.Participant), new Forget(id));
        }
    }
}
