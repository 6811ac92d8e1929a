using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Objects;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Transactions;

/// <summary>Connects a participant with the system: its name, its way to the other roles, and the application's serializers.</summary>
internal sealed class ParticipantWiring
{
    private readonly Consensus _consensus;
    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _self;
    private bool _isListed;

    public ParticipantWiring(IActorContext context)
    {
        _system = (ExtendedActorSystem)context.System;
        _consensus = Consensus.Get(_system);
        ShareMemory = IdMemory.OfProcess.ShareOf(context.Self);
        Active = ActiveTransactions.Get(_system);
        Name = NameOf(_system, context.Self);
        StableName = MovableParticipants.NameOf(context.Self);
        _self = ParticipantSupervision.IsSupervised(context.Self) ? context.Parent : context.Self;
    }

    /// <summary>The name by which others address the participant.</summary>
    public string Name { get; }

    /// <inheritdoc cref="ParticipantRole.StableName"/>
    public string? StableName { get; }

    /// <inheritdoc cref="ParticipantRole.ShareMemory"/>
    public Func<long, double> ShareMemory { get; }

    /// <summary>The settings below <c>akka.consensus</c>.</summary>
    public ConsensusSettings Settings => _consensus.Settings;

    public OperationChecks OperationChecks => OperationChecks.Of(_system);

    /// <summary>The list of this process's transactions, for display.</summary>
    public ActiveTransactions Active { get; }

    /// <summary>The name by which others address an actor.</summary>
    public static string NameOf(ExtendedActorSystem system, IActorRef actor) =>
        ParticipantSupervision.PathOf(actor).ToStringWithAddress(system.Provider.DefaultAddress);

    /// <summary>
    /// Whether a message really comes from its stated sender. A decision counts only from a voter, or from a participant of the same
    /// transaction.
    /// </summary>
    public bool Authorizes(Packet packet, IActorRef sender)
    {
        var self = new RoleAddress(Role.Participant, StableName is { } stable && packet.To?.Name == stable ? stable : Name);
        return packet.Message is not (ClientMessage or Frame)
            && SenderCheck.Passes(packet.From, _consensus.Peers.Senders.OriginOf(packet, sender, self), packet.Message);
    }

    /// <summary>Sends a message from the participant. If it cannot be sent it is lost, and a retry follows.</summary>
    public void Send(string name, RoleAddress to, IMessage message)
    {
        if (message is Voted { HoldsReads: true } && !_isListed && name == StableName)
            (_consensus.Peers.Participants.Running[name], _isListed) = (_self, true);
        if (_consensus.Peers.Frames.TryAdd(name, to, message))
            return;
        var hasRelay = !_consensus.Transactions.IsNobody();
        var packet = new Packet(new RoleAddress(Role.Participant, name), message, to) { HasRelay = hasRelay };
        if (to.Role == Role.Participant)
            _consensus.Peers.Participants.Send(to.Name, packet, _self);
        else
            _consensus.Peers.Find(to)?.Tell(packet, _self);
    }

    /// <summary>The participant stops or restarts.</summary>
    public void Leave()
    {
        Active.Forget(Name);
        ShareMemory(0);
        if (_isListed)
            _consensus.Peers.Participants.Running.TryRemove(new(StableName!, _self));
    }

    /// <summary>Deserializes an operation into the application's type.</summary>
    public object Read(Operation operation) => Operations.Read(_system, operation);

    /// <inheritdoc cref="Operations.ReadStored"/>
    public object ReadStored(Operation operation) => Operations.ReadStored(_system, operation);

    /// <summary>Serializes an operation for messages and the journal.</summary>
    public Operation Write(object operation) => Operations.Write(_system, operation);

    /// <exception cref="ArgumentException">The result is too large, or changes in serialization.</exception>
    public Operation? WriteResult(Transaction transaction, object? result)
    {
        if (result is null)
            return null;
        var (written, limit) = (Write(result), VoteDetail.MaxResultBytes / transaction.Participants.Length);
        if (!written.IsSound || written.Size > limit)
        {
            throw new ArgumentException($"The result takes {written.Size} bytes, and each participant of this transaction may return "
                + $"{limit}. Return less data.");
        }

        return OperationChecks.FindLoss(result, Read(written)) is { } loss ? throw new ArgumentException(loss) : written;
    }
}

/// <summary>Serializes the application's operations.</summary>
internal static class Operations
{
    /// <summary>Deserializes an operation into the application's type.</summary>
    public static object Read(ExtendedActorSystem system, Operation operation) => Read(system, operation, RefusingSerializer.ForWire);

    /// <summary>
    /// Deserializes an operation or a state from a participant's journal, which may have Akka's JSON from before it was hardened. A peer
    /// cannot put JSON there: a participant stores an operation only with its vote for it, and so after <c>Read</c> has accepted it.
    /// </summary>
    public static object ReadStored(ExtendedActorSystem system, Operation operation) =>
        Read(system, operation, RefusingSerializer.ForStore);

    private static object Read(ExtendedActorSystem system, Operation operation, Func<Func<object>, object> within)
    {
        var read = within(() =>
            system.Serialization.Deserialize(operation.Content.Bytes.ToArray(), operation.Serializer, operation.Manifest));

        // JSON does not show that a member is computed, or has a default such as "EUR". The sender's hashes do.
        if (operation.Members is not { } used || DroppedMember.Of(read) is not { } dropped)
            return read;

        // They have only names, so they prove nothing about a member whose namesake in another type is in use.
        var usage = new MemberUsage(read);
        if (!usage.UsesFewerThan(used) && !dropped.Paths.Any(usage.Uses))
            DroppedMember.Unmark(read);
        return read;
    }

    public static string DescribeLoss(object value, string member) =>
        $"{value.GetType().Name} does not survive serialization: {member} differs afterwards. Use public properties with setters "
        + "and exact types, or another serializer. Mark a field that is only a cache with [NonSerialized].";

    /// <summary>Serializes an operation for messages and the journal.</summary>
    public static Operation Write(ExtendedActorSystem system, object operation)
    {
        var serializer = system.Serialization.FindSerializerFor(operation);
        return new Operation(serializer.Identifier, Akka.Serialization.Serialization.ManifestFor(serializer, operation),
            new Value(RefusingSerializer.ForWire(
                () => serializer is IStrictSerializer strict ? strict.WriteUnchecked(operation) : serializer.ToBinary(operation))));
    }
}
