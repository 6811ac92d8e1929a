namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>
/// The attempts that a participant has forgotten only in memory. Its next vote stores them, which saves a row. After a crash meanwhile, it
/// only acknowledges their commits once more. Not thread-safe.
/// </summary>
internal sealed class UnstoredForgets(CommitSettings settings)
{
    private readonly List<TransactionId> _ids = [];
    private TimeSpan _dueAt = TimeSpan.MinValue;

    public void Add(TimeSpan now, TransactionId id, Effects effects)
    {
        _ids.Add(id);
        if (now < _dueAt)
            return;
        _dueAt = now + settings.Patience;
        effects.Remind(settings.Patience, new ForgettingDue());
    }

    public TransactionId[] Take()
    {
        var taken = _ids.ToArray();
        _ids.Clear();
        return taken;
    }

    /// <summary>Handles <see cref="ForgettingDue"/>.</summary>
    public TransactionId[] TakeDue()
    {
        _dueAt = TimeSpan.MinValue;
        return Take();
    }
}
