using System.Collections.Immutable;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>The atomic commit protocol of a transaction: how its participants reach one decision.</summary>
public enum CommitProtocol
{
    /// <summary>Two-phase commit. The cheapest; a participant that voted yes blocks while the coordinator is down.</summary>
    TwoPhase,

    /// <summary>
    /// Three-phase commit. Does not block when processes crash, but participants may disagree during a network partition.
    /// </summary>
    ThreePhase,

    /// <summary>Paxos Commit. Does not block while a majority of its acceptors is up, and participants never disagree.</summary>
    PaxosCommit,
}

/// <summary>The vote of a participant that is asked to prepare.</summary>
public enum Vote
{
    /// <summary>The participant can commit and can abort, even after a crash.</summary>
    Yes,

    /// <summary>The participant cannot commit: the transaction aborts.</summary>
    No,

    /// <summary>The participant has nothing to commit or undo, and does not need the decision.</summary>
    ReadOnly,
}

/// <summary>The outcome of a transaction.</summary>
public enum Decision
{
    /// <summary>Every participant commits.</summary>
    Commit,

    /// <summary>Every participant aborts.</summary>
    Abort,
}

/// <summary>
/// Describes a transaction: its participants and its protocol. It is part of every message about the transaction, so a participant in doubt
/// knows which nodes to ask.
/// </summary>
/// <param name="Id">The transaction's id.</param>
/// <param name="Nonce">
/// A random number drawn when the transaction begins. It distinguishes transactions that were given the same id.
/// </param>
/// <param name="Protocol">The commit protocol.</param>
/// <param name="Coordinator">The node that coordinates the transaction.</param>
/// <param name="Participants">The names of the participants: actor paths, or the names of entities and singletons.</param>
/// <param name="Acceptors">For Paxos Commit, the nodes that store the votes: 2F + 1 to tolerate F failures. Otherwise empty.</param>
/// <param name="Serial">The serial number that the coordinator assigned: see <see cref="AtomicCommit.SerialNumber"/>.</param>
internal sealed record Transaction(TransactionId Id, long Nonce, CommitProtocol Protocol, NodeId Coordinator,
    ImmutableArray<string> Participants, ImmutableArray<NodeId> Acceptors, long Serial)
{
    /// <summary>The maximum number of participants.</summary>
    public const int MaxParticipants = 64;

    /// <summary>The maximum length of a participant's name, in characters.</summary>
    public const int MaxNameLength = 512;

    /// <summary>
    /// The maximum size of this description, in bytes. It is sent in every message about the transaction, together with up to one vote per
    /// participant.
    /// </summary>
    public const int MaxBytes = 16 * 1024;

    /// <summary>The maximum length of a participant's reason, in characters. A longer reason is truncated.</summary>
    public const int MaxReasonLength = 256;

    // Each role asks for these several times in each message.
    private string? _name;
    private int _size;
    private bool _isSound;

    // A copy may differ, so it gets none of the cached values.
    private Transaction(Transaction other) => (Id, Nonce, Protocol, Coordinator, Participants, Acceptors, Serial) =
        (other.Id, other.Nonce, other.Protocol, other.Coordinator, other.Participants, other.Acceptors, other.Serial);

    /// <summary>The serialized form, which only the codec sets and reads; null until it is known.</summary>
    internal object? Encoded { get; set; }

    /// <summary>An upper bound on the serialized size, in bytes.</summary>
    public int Size => _size > 0 ? _size : _size = WireSize.Of(3, Id.Value, Coordinator.Value)
        + Acceptors.Aggregate(0, (size, a) => size + WireSize.Of(a.Value)) + Participants.Aggregate(0, (size, p) => size + WireSize.Of(p));

    /// <summary>The position among the transactions of its coordinator.</summary>
    public SerialNumber SerialNumber => new(Coordinator, Serial);

    /// <summary>Whether the description is valid.</summary>
    public bool IsSound => _isSound = _isSound || (Id.IsSound && Command.IsInRange(Serial) && Enum.IsDefined(Protocol)
        && Coordinator.IsSound && Acceptors.Length <= MaxParticipants && Acceptors.All(a => a.IsSound)
        && Participants.Length is > 0 and <= MaxParticipants
        && Participants.All(p => p.Length > 0 && PlainText.IsValid(p, MaxNameLength)) && Size <= MaxBytes
        && AreDistinct(Participants)
        && (Protocol == CommitProtocol.PaxosCommit) == (Acceptors.Length > 0) && AreDistinct(Acceptors));

    /// <summary>The nodes of which a majority is needed for the decision.</summary>
    public ImmutableArray<NodeId> Deciders => Acceptors.IsEmpty ? [Coordinator] : Acceptors;

    /// <summary>The id and the nonce as one text.</summary>
    public string GetUniqueName() => _name ??= $"{Id.Value}#{Nonce}";

    /// <summary>Whether the decision would need nodes that were removed. The asking node runs, even if it was removed.</summary>
    public bool IsOrphaned(Membership membership, NodeId self) => NeedsAny(node => node != self && membership.HasRemoved(node));

    /// <summary>Whether the transaction cannot be decided without one of these nodes.</summary>
    public bool NeedsAny(Func<NodeId, bool> nodes) => 2 * Deciders.Count(nodes) >= Deciders.Length;

    /// <inheritdoc/>
    public bool Equals(Transaction? other) => other is not null && (Id, Nonce, Protocol, Coordinator, Serial)
        == (other.Id, other.Nonce, other.Protocol, other.Coordinator, other.Serial) && Participants.SequenceEqual(other.Participants)
        && Acceptors.SequenceEqual(other.Acceptors);

    /// <inheritdoc/>
    public override int GetHashCode() => Nonce.GetHashCode();

    // Runs for each message, so it allocates nothing.
    private static bool AreDistinct<T>(ImmutableArray<T> items)
    {
        for (var i = 1; i < items.Length; i++)
        {
            if (items.IndexOf(items[i]) < i)
                return false;
        }

        return true;
    }
}

/// <summary>What a participant is asked to do, as serialized by the application.</summary>
/// <param name="Serializer">The id of the serializer that wrote the content.</param>
/// <param name="Manifest">The serializer's manifest for the type.</param>
/// <param name="Content">The serialized bytes.</param>
internal sealed record Operation(int Serializer, string Manifest, Value Content)
{
    /// <summary>The maximum size of the content, in bytes.</summary>
    public const int MaxBytes = 64 * 1024;

    /// <summary>The maximum length of the manifest, in characters.</summary>
    public const int MaxManifestLength = 512;

    /// <summary>The maximum size of <see cref="Members"/>, in bytes. A frame has room for that beside the largest transaction.</summary>
    public const int MaxMemberBytes = 256;

    /// <summary>Hashes of the members that the sender has used, by which a reader notices that it lacks one; null if unknown.</summary>
    public Value? Members { get; init; }

    /// <summary>An upper bound on the serialized size without <see cref="Members"/>, in bytes.</summary>
    public int Size => WireSize.Of(1, Manifest) + WireSize.Nesting + Content.Length;

    /// <summary>Whether the operation is within the limits.</summary>
    public bool IsSound =>
        PlainText.IsValid(Manifest, MaxManifestLength) && Content.Length <= MaxBytes && (Members?.Length ?? 0) <= MaxMemberBytes;

    /// <summary>An empty operation.</summary>
    public static Operation None { get; } = new(0, "", new Value([]));
}
