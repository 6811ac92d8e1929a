using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Serialization;

/// <summary>A message between two cores, as sent between their actors.</summary>
/// <param name="From">The sending core. Unlike an actor reference, it stays the same after restarts.</param>
/// <param name="Message">The message.</param>
/// <remarks>
/// The protocols tolerate its loss. So it is not logged as a dead letter, of which Akka logs only the first few. Akka's
/// <c>serialize-messages</c> must not replace it by a copy, which would lack the proof of its origin.
/// </remarks>
internal sealed record Packet(RoleAddress From, IMessage Message) : Event.IDeadLetterSuppression, Actor.INoSerializationVerificationNeeded
{
    // These markers exist only in this process. Another process cannot produce them, whatever it sends.
    private static readonly object FromHere = new();
    private static readonly object FromAMember = new();

    /// <summary>A message that this process creates for a receiver.</summary>
    public Packet(RoleAddress from, IMessage message, RoleAddress to)
        : this(from, message) => (To, Proof) = (to, FromHere);

    /// <summary>
    /// The receiver. An empty name means any receiver with that role. If a group key is configured, a message with a receiver leaves the
    /// process sealed, and only that receiver accepts it. Null for messages from processes outside the cluster, which have no key.
    /// </summary>
    public RoleAddress? To { get; private init; }

    /// <summary>The node for which a message was meant that arrived unsealed; null if it does not say so.</summary>
    public NodeId? ToNode { get; init; }

    /// <summary>The path of the participant to which the receiver passes the message on; null if it is for the receiver.</summary>
    public string? RelayTo { get; init; }

    /// <summary>Whether the sender is a participant in a cluster. Without it, a node of 2.0 sends it each message twice.</summary>
    public bool HasRelay { get; init; }

    /// <summary>The group and version of the sender; null from clients and participants.</summary>
    public Stamp? Stamp { get; init; }

    /// <summary>
    /// Whether this process created the message. The sender's path does not prove that: a remote sender can forge any path, even that of a
    /// local actor.
    /// </summary>
    public bool IsFromHere => ReferenceEquals(Proof, FromHere);

    /// <summary>Whether the message was sealed with the group key, which proves that it comes from a member of the cluster.</summary>
    public bool IsSealed => ReferenceEquals(Proof, FromAMember);

    /// <summary>
    /// The <see cref="FingerprintOf"/> the process that sealed the message. The sender that Akka names is not sealed: whoever has got
    /// the message can send it again from elsewhere.
    /// </summary>
    public ulong SealedAt { get; private init; }

    /// <summary>Whether the message is sealed when it leaves a process that has a group key.</summary>
    public bool IsToBeSealed => To is not null && !IsPlain;

    private bool IsPlain { get; init; }

    private object? Proof { get; init; }

    /// <summary>A copy of this message for a role, or for a client in the cluster.</summary>
    public Packet For(RoleAddress to) => this with { To = to };

    /// <summary>A copy of this message for a process outside the cluster.</summary>
    public Packet ForOutside() => this with { IsPlain = true };

    /// <summary>A copy of this message, marked as created by this process.</summary>
    public Packet Local() => this with { Proof = FromHere };

    /// <summary>A copy of this message, marked as received sealed.</summary>
    public Packet Sealed(RoleAddress to, ulong at = 0) => this with { Proof = FromAMember, To = to, SealedAt = at };

    /// <summary>A short form of a process's address.</summary>
    public static ulong FingerprintOf(Actor.Address address)
    {
        var fingerprint = Fingerprint.Empty;
        fingerprint.Add(address.Host ?? "");
        fingerprint.Add(address.Port ?? 0);
        return fingerprint.Value;
    }

    /// <summary>
    /// Whether this is the answer to another client's request. That client can name any actor as its sender, so its answers can arrive
    /// anywhere. An empty name stands for any client.
    /// </summary>
    public bool IsForAnotherClient(RoleAddress self) =>
        To is { Role: Role.Client } to && (self.Role != Role.Client || (self.Name.Length > 0 && self.Name != to.Name));

    /// <summary>Whether the message is meant for another node, which had this one's address before.</summary>
    public bool IsForAnotherNode(NodeId self) => ToNode is { } node && node != self;

    /// <summary>Whether the message is for this receiver. An empty name matches any receiver with that role.</summary>
    public bool IsFor(RoleAddress self) =>
        To is { } to && to.Role == self.Role && (to.Name.Length == 0 || self.Name.Length == 0 || to.Name == self.Name);
}

/// <summary>Stands for a message that could not be decrypted: this node has a different group key, or none.</summary>
internal sealed record Unreadable : IMessage
{
    /// <summary>The packet for such a message. No role accepts it, because its sender has no valid secret.</summary>
    public static Packet Packet { get; } = new(new RoleAddress(Role.Client, ""), new Unreadable());
}
