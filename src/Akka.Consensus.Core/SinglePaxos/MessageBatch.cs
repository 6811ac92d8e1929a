using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// Splits lists of instances into messages that fit into a frame. Instances are independent, so the loss of one message affects only its
/// own.
/// </summary>
internal static class MessageBatch
{
    /// <summary>The parts, in order.</summary>
    public static IEnumerable<IReadOnlyList<AcceptedState>> Split(IEnumerable<AcceptedState> items) =>
        Split(items, i => SizeOf(i.Instance) + (i.Accepted is { } vote
            ? WireSize.Of(vote.Ballot) + WireSize.Nesting + vote.Value.Length : 0));

    /// <summary>The parts, in order.</summary>
    public static IEnumerable<IReadOnlyList<Proposal>> Split(IEnumerable<Proposal> items) => Split(items, SizeOf);

    /// <summary>The parts, in order.</summary>
    public static IEnumerable<IReadOnlyList<Refusal>> Split(IEnumerable<Refusal> items) =>
        Split(items, i => SizeOf(i.Instance) + WireSize.Of(i.Promised));

    /// <summary>The parts, in order.</summary>
    public static IEnumerable<IReadOnlyList<InstanceId>> Split(IEnumerable<InstanceId> items) => Split(items, SizeOf);

    /// <summary>The largest size of a proposal in a message, in bytes.</summary>
    public static int SizeOf(Proposal proposal) => SizeOf(proposal.Instance) + WireSize.Nesting + proposal.Value.Length;

    /// <summary>The largest size of an instance in a message, in bytes, including the item that contains it.</summary>
    public static int SizeOf(InstanceId instance) => WireSize.Nesting + WireSize.Of(0, instance.Name, instance.Part);

    private static IEnumerable<IReadOnlyList<T>> Split<T>(IEnumerable<T> items, Func<T, int> sizeOf) =>
        Pieces.Of(items, sizeOf, RegisterLimits.BatchBytes);
}
