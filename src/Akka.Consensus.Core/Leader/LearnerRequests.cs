namespace Akka.Consensus.Core.Leader;

/// <summary>
/// The requests for clients that the learner on this node has not finished yet. A mailbox has no limit, and messages between the roles of a
/// node are never dropped. So the number is limited here, before a request is sent. Not thread-safe.
/// </summary>
internal sealed class LearnerRequests
{
    private readonly HashSet<long> _open = [];
    private long _last;
    private long _done;

    /// <summary>The number of unfinished requests.</summary>
    public int Count => _open.Count;

    /// <summary>The number of finished requests. It rises as long as the learner works.</summary>
    public long Finished => _done;

    /// <summary>Adds a request.</summary>
    /// <returns>The number of the request.</returns>
    public long Begin()
    {
        _open.Add(++_last);
        return _last;
    }

    /// <summary>A request is finished. Requests from before a restart of this proposer are ignored.</summary>
    public void Done(long number) => _done += _open.Remove(number) ? 1 : 0;

    /// <summary>The learner has restarted, and has lost its requests.</summary>
    public void Clear() => _open.Clear();
}
