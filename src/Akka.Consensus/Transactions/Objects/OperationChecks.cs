using System.Collections;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>Finds data that an operation loses: in its serializer, or in a release whose type has fewer members. Thread-safe.</summary>
internal sealed class OperationChecks(ExtendedActorSystem system) : IExtension
{
    private const string OptOut = "set akka.consensus.transactions.refuse-dropped-data = off";

    private readonly ConcurrentDictionary<Type, bool> _warned = [];
    private readonly bool _refuses = Consensus.Get(system).Settings.RefusesDroppedData;

    public static OperationChecks Of(ActorSystem system) => SystemExtension<OperationChecks>.Of(system, s => new(s));

    /// <summary>Like <see cref="FindLoss"/>, and returns the operation with the members that its readers must know.</summary>
    public Operation Inspect(object operation, Operation written, out Loss? loss)
    {
        loss = null;
        if (TryGet(() => Operations.Read(system, written)) is not { } readBack)
            return written; // a participant that cannot read it either votes no, and gives the reason
        var members = TryGet(() => new MemberUsage(readBack).ToHashes());
        loss = LossOf(operation, readBack, () => FindRegenerated(written, readBack) ?? FindDropped(operation, readBack));
        return written with { Members = members };
    }

    /// <summary>Warns once for each type that differs after serialization.</summary>
    /// <returns>Why the value must be refused; null unless it has lost data or its meaning.</returns>
    public string? FindLoss(object value, object? readBack) => LossOf(value, readBack, () => FindDropped(value, readBack))?.Reason;

    /// <returns>A description if this release has read only a part of what the sender has written; otherwise null.</returns>
    public string? FindUnknownMember(Operation written, object read)
    {
        if (!_refuses || !TryGet(() => IsPartlyRead(written, read)))
            return null;
        var problem = $"{read.GetType().Name} was written with a member that this release lacks. Complete the rollout. "
            + "If you have removed the member on purpose, add [RetiredMembers(\"NameOfTheMember\")] to the type that had it.";
        ParticipantProblems.Of(system).Report(problem, degrades: false);
        return problem;
    }

    private static string? FindDropped(object value, object? readBack) =>
        new MemberUsage(value).FindDroppedIn(new MemberUsage(readBack, fillsCaches: true));

    // Serializers choose their own classes for collections, numbers and actor references.
    private static bool HasMeaningfulClass(object part) =>
        part is not (IEnumerable or Enum) && !MemberUsage.IsOfLibrary(part.GetType()) && !ObjectShape.Of(part.GetType()).IsOpaque;

    // An initializer such as Guid.NewGuid() hides the loss of a member, and gives each replay another value.
    private string? FindRegenerated(Operation written, object readBack) =>
        ObjectComparison.FindDifference(readBack, Operations.Read(system, written), ObjectComparison.Scope.Operation);

    private Loss? LossOf(object value, object? readBack, Func<string?> findLost)
    {
        if (TryGet(() => ObjectComparison.FindMismatches(value, readBack).ToList()) is not [var first, ..] mismatches)
            return null;
        if (_warned.TryAdd(value.GetType(), true))
            system.ConsensusLog().Warning("{0}", Operations.DescribeLoss(value, first.Member));

        // Raw JSON has all that was written, although it has another class.
        mismatches.RemoveAll(mismatch => mismatch.Copy is JsonElement or JsonNode);
        if (!_refuses || mismatches is [])
            return null;
        var strict = system.Serialization.FindSerializerFor(value) as IStrictSerializer;
        var (lost, altered) = (TryGet(findLost), TryGet(() => FindAltered(value, readBack, mismatches, strict)));
        var problem = lost is null ? altered : $"{lost} is lost. Use a public property with a setter, mark a cache with [NonSerialized]";
        return problem is null ? null : new Loss($"{value.GetType().Name} does not survive serialization: {problem}, or {OptOut}.",
            IsCertain: strict is not null && (altered is not null || !mismatches.TrueForAll(mismatch => mismatch.MayBeCache)));
    }

    /// <summary>Finds a change of meaning that leaves every member with a value.</summary>
    private string? FindAltered(object value, object? readBack, List<ObjectComparison.Mismatch> mismatches, IStrictSerializer? strict)
    {
        if (readBack is null || IsConverted(ManifestOf(value), readBack))
            return null;
        if (mismatches.Find(m => m is { Part: { } part, Copy: { } copy } && part.GetType() != copy.GetType() && HasMeaningfulClass(part))
            is { } changed)
        {
            return $"the {changed.Part!.GetType().Name} in {changed.Member} is read back as {changed.Copy!.GetType().Name}. Declare the "
                + "exact type, register the subclass with the serializer (as with [JsonDerivedType])";
        }

        return strict?.WritesSame(value, readBack) == false
            ? $"{mismatches[0].Member} differs afterwards. Use a public property with a setter, replace a stack with a list"
            : null;
    }

    private bool IsPartlyRead(Operation written, object read)
    {
        if (written.Members is not { } used)
            return false;
        var usage = new MemberUsage(read);

        // If this release writes the same bytes, the sender has only computed the member from the others.
        return usage.Lacks(used) && !IsConverted(written.Manifest, read)
            && (usage.MayKeepUnknownFields || !written.Content.Equals(TryGet(() => Operations.Write(system, read))?.Content));
    }

    // A serializer that returns a type with another manifest has converted the operation on purpose.
    private bool IsConverted(string manifest, object read) => ManifestOf(read) != manifest;

    private string ManifestOf(object value) =>
        Akka.Serialization.Serialization.ManifestFor(system.Serialization.FindSerializerFor(value), value);

    /// <summary>ExecuteAsync refuses each loss. CommitAsync and TryChange refuse only a certain one.</summary>
    internal sealed record Loss(string Reason, bool IsCertain);
}
