namespace Akka.Consensus.Core.Members;

/// <summary>The first event of an acceptor's journal: its identity.</summary>
/// <param name="Node">The node.</param>
/// <param name="Members">The founders of the group; none if the node has joined later.</param>
/// <param name="Incarnation">A number drawn when the journal was started. It distinguishes a new journal from one that was lost.</param>
internal sealed record Genesis(NodeId Node, IReadOnlyList<NodeId> Members, long Incarnation) : IEvent;

/// <summary>Every voter has registered this journal, so the acceptor may vote.</summary>
internal sealed record Admitted : IEvent;

/// <summary>The latest known state of a voter's journal.</summary>
internal readonly record struct KnownJournal(NodeId Node, JournalMark Mark);

/// <summary>The journal belongs to another node, or to a group with other members.</summary>
internal sealed class ForeignJournalException(string message) : Exception(message);

/// <summary>
/// The journal is not the one from which this node has voted, or it has lost events. The node must not vote, because promises may be lost.
/// </summary>
internal sealed class AmnesiaException(string message) : Exception(message);
