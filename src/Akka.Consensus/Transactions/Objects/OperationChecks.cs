using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Objects;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using Akka.Serialization;
using static Akka.Consensus.Objects.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>Finds data that an operation loses: in its serializer, or in a release whose type has fewer members. Thread-safe.</summary>
internal sealed class OperationChecks(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<Type, bool> _warned = [];
    private readonly bool _refuses = Consensus.Get(system).Settings.RefusesDroppedData;

    public static OperationChecks Of(ActorSystem system) => SystemExtension<OperationChecks>.Of(system, s => new(s));

    /// <summary>Like <see cref="FindLoss"/>, and returns the operation with the members that its readers must know.</summary>
    public Operation Inspect(object operation, Operation written, out string? loss)
    {
        // A participant that cannot read it either votes no, and gives the reason.
        var readBack = TryGet(() => Operations.Read(system, written));
        loss = FindDroppedMember(operation) ?? FindLoss(operation, readBack ?? operation);
        return readBack is null ? written : written with { Members = TryGet(() => new MemberUsage(readBack).ToHashes()) };
    }

    /// <param name="value">An operation, a result or an event.</param>
    /// <param name="readBack">What its serializer has read back.</param>
    /// <param name="again">Makes another round trip; null for that of an operation.</param>
    /// <returns>Why the value must be refused; null unless it has lost data or its meaning.</returns>
    public string? FindLoss(object value, object? readBack, Func<object, object?>? again = null)
    {
        again ??= read => Operations.Read(system, Operations.Write(system, read));
        var (serializer, isRounded) = (system.Serialization.FindSerializerFor(value), false);
        var loss = (serializer as IStrictSerializer)?.FindLoss(value) ?? ReadBack.Describe(value.GetType(), TryGet(FindDifference));
        if (loss is null || (readBack is not null && IsConverted(ManifestOf(value), readBack)))
            return null;
        if (!_refuses && _warned.TryAdd(value.GetType(), true))
            system.ConsensusLog().Warning("{0}", loss);
        return _refuses ? loss : null;

        // The application's serializer may round on purpose, but nobody has chosen what Akka's default does to a time.
        string? FindDifference() => ReadBack.FindLoss(value, readBack, Rounded)
            ?? (isRounded && serializer is NewtonSoftJsonSerializer ? ReadBack.FindCutTime(value, readBack) : null);

        object? Rounded(object read)
        {
            isRounded = true;
            return again(read);
        }
    }

    /// <returns>A description if this release has read only a part of what the sender has written; otherwise null.</returns>
    public string? FindUnknownMember(Operation written, object read)
    {
        // Without hashes, all the sender's members had their defaults.
        if (!_refuses || written.Members is null)
            return null;
        var problem = FindDroppedMember(read);
        if (problem is null && TryGet(() => IsPartlyRead(written, read)))
        {
            problem = $"{read.GetType().Name} was written with a member that this release lacks. Complete the rollout. "
                + "If you have removed the member on purpose, add [RetiredMembers(\"NameOfTheMember\")] to the type that had it.";
        }

        if (problem is not null)
            ParticipantProblems.Of(system).Report(problem, degrades: false);
        return problem;
    }

    /// <returns>A description if our JSON has read this object without one of its members; otherwise null.</returns>
    public string? FindDroppedMember(object read) => _refuses ? DroppedMember.Of(read)?.Problem : null;

    private bool IsPartlyRead(Operation written, object read)
    {
        if (written.Members is not { } used || MemberUsage.AreDeclaredBy(read.GetType(), used))
            return false;
        var usage = new MemberUsage(read);

        // If this release writes the same bytes, the sender has only computed the member from the others.
        return usage.Lacks(used) && !IsConverted(written.Manifest, read)
            && (usage.MayKeepUnknownFields || !written.Content.Equals(TryGet(() => Operations.Write(system, read))?.Content));
    }

    // A serializer that returns a type with another manifest has converted the operation on purpose. But Akka's JSON returns a
    // string or a long for a bare value whose type it has lost, and Akka.Remote has manifests for those.
    private bool IsConverted(string manifest, object read) => read is not (string or long) && ManifestOf(read) != manifest;

    private string ManifestOf(object value) =>
        Akka.Serialization.Serialization.ManifestFor(system.Serialization.FindSerializerFor(value), value);
}
