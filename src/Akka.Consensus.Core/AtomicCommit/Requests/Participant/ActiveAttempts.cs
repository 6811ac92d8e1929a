namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>
/// For each request, the one attempt that a participant's application has. An aborted attempt counts until it is undone: the application
/// would refuse the next one permanently for what this one has reserved. Not thread-safe.
/// </summary>
internal class ActiveAttempts
{
    private readonly Dictionary<UInt128, Branch> _byKey = [];
    private readonly OrderedDictionary<TransactionId, (Branch Branch, TimeSpan Until)> _unvoted = [];

    public virtual Branch? Of(UInt128 key) => _byKey.GetValueOrDefault(key);

    public void Add(Branch branch) => _byKey[branch.Request!.Key] = branch;

    public void Remove(Branch branch)
    {
        if (branch.Request is { } request && _byKey.GetValueOrDefault(request.Key) == branch)
            _byKey.Remove(request.Key);
    }

    /// <summary>Keeps an attempt that was aborted before its vote. The wait ends, because nothing else needs the confirmation.</summary>
    public void AwaitUndo(Branch branch, TimeSpan until)
    {
        Add(branch);
        _unvoted[branch.Transaction.Id] = (branch, until);
    }

    /// <summary>Ends the wait of <see cref="AwaitUndo"/>, if there is one.</summary>
    public void Undone(TransactionId id)
    {
        if (_unvoted.Remove(id, out var undone))
            Remove(undone.Branch);
    }

    public void Expire(TimeSpan now)
    {
        while (_unvoted.Count > 0 && _unvoted.GetAt(0).Value.Until <= now)
            Undone(_unvoted.GetAt(0).Key);
    }

    public void Clear() => _byKey.Clear();
}
