using System.Collections.Concurrent;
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
    public Operation Inspect(object operation, Operation written, out string? loss)
    {
        loss = null;
        if (TryGet(() => Operations.Read(system, written)) is not { } readBack)
            return written; // a participant that cannot read it either votes no, and gives the reason
        var members = TryGet(() => new MemberUsage(readBack).ToHashes());
        if (WarnIfDifferent(operation, readBack))
            loss = RefusalOf(operation, () => FindRegenerated(written, readBack) ?? FindDropped(operation, readBack));
        return written with { Members = members };
    }

    /// <summary>Warns once for each type that differs after serialization.</summary>
    /// <returns>Why the value must be refused; null unless data was dropped.</returns>
    public string? FindLoss(object value, object? readBack) =>
        WarnIfDifferent(value, readBack) ? RefusalOf(value, () => FindDropped(value, readBack)) : null;

    /// <returns>A description if this release has read only a part of what the sender has written; otherwise null.</returns>
    public string? FindUnknownMember(Operation written, object read)
    {
        if (!_refuses || !TryGet(() => IsPartlyRead(written, read)))
            return null;
        var problem = $"{read.GetType().Name} was written with a member that this release lacks. Complete the rollout. "
            + $"If you have removed the member on purpose, {OptOut}.";
        ParticipantProblems.Of(system).Report(problem, degrades: false);
        return problem;
    }

    private static string? FindDropped(object value, object? readBack) =>
        new MemberUsage(value).FindDroppedIn(new MemberUsage(readBack, fillsCaches: true));

    // An initializer such as Guid.NewGuid() hides the loss of a member, and gives each replay another value.
    private string? FindRegenerated(Operation written, object readBack) =>
        ObjectComparison.FindDifference(readBack, Operations.Read(system, written), ObjectComparison.Scope.Operation);

    private bool WarnIfDifferent(object value, object? readBack)
    {
        if (TryGet(() => ObjectComparison.FindDifference(value, readBack, ObjectComparison.Scope.Operation)) is not { } difference)
            return false;
        if (_warned.TryAdd(value.GetType(), true))
            system.ConsensusLog().Warning("{0}", Operations.DescribeLoss(value, difference));
        return true;
    }

    private string? RefusalOf(object value, Func<string?> findLost) => _refuses && TryGet(findLost) is { } member
        ? $"{value.GetType().Name} does not survive serialization: {member} is lost. Use a public property with a setter, mark a "
            + $"cache with [NonSerialized], or {OptOut}."
        : null;

    private bool IsPartlyRead(Operation written, object read)
    {
        if (written.Members is not { } used)
            return false;
        var usage = new MemberUsage(read);

        // If this release writes the same bytes, the sender has only computed the member from the others.
        return usage.Lacks(used) && !IsConverted(written, read)
            && (usage.MayKeepUnknownFields || !written.Content.Equals(TryGet(() => Operations.Write(system, read))?.Content));
    }

    // A serializer that returns a type with another manifest has converted the operation on purpose.
    private bool IsConverted(Operation written, object read) =>
        Akka.Serialization.Serialization.ManifestFor(system.Serialization.FindSerializerFor(read), read) != written.Manifest;
}
