namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// The majority of acceptors that has just responded first. Batches use only these, until a message must be repeated. For the other
/// acceptors that is the same as lost messages, so it is safe. Not thread-safe.
/// </summary>
/// <remarks>Gray and Lamport, "Consensus on Transaction Commit" (TODS 2006), §4.2.</remarks>
internal sealed class FastestQuorum(CommitSettings settings)
{
    private NodeId[] _nodes = [];
    private TimeSpan _until = TimeSpan.MinValue;
    private bool _isProbing;

    /// <summary>These acceptors were the first to respond to a message that went to all.</summary>
    public void Record(TimeSpan now, IEnumerable<NodeId> nodes) =>
        (_nodes, _until, _isProbing) = ([.. nodes], now + settings.RetryInterval, false);

    /// <summary>The acceptors that a new batch leaves out; none if no majority of them has responded lately.</summary>
    public AcceptorSet Reserves(TimeSpan now, Transaction transaction)
    {
        // One batch asks all acceptors again. Those that begin before its answers need not.
        if (now >= _until && !_isProbing)
        {
            (_until, _isProbing) = (_until + settings.RetryInterval, true);
            return default;
        }

        return now < _until && 2 * transaction.Acceptors.Count(_nodes.Contains) > transaction.Acceptors.Length
            ? new(transaction.Acceptors.Index().Aggregate(0UL, (bits, a) => _nodes.Contains(a.Item) ? bits : bits | (1UL << a.Index)))
            : default;
    }
}

/// <summary>Some of a transaction's acceptors, with a bit for each position.</summary>
internal readonly record struct AcceptorSet(ulong Bits)
{
    /// <summary>The acceptors that are not in this set.</summary>
    public IEnumerable<RoleAddress> Others(Transaction transaction)
    {
        for (var i = 0; i < transaction.Acceptors.Length; i++)
        {
            if ((Bits & (1UL << i)) == 0)
                yield return new RoleAddress(Role.CommitAcceptor, transaction.Acceptors[i].Value);
        }
    }
}
