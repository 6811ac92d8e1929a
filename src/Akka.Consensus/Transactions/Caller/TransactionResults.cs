using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Transactions;

/// <summary>The results of a commit. They are deserialized on demand, so that a failure there cannot hide the commit.</summary>
internal sealed class TransactionResults(ExtendedActorSystem system, ImmutableArray<string> participants,
    IReadOnlyDictionary<int, Operation?> results)
{
    public bool AreComplete => results.Count == participants.Length;

    /// <summary>Reads the value of a refusal. A later release may have written it, and a failure must not hide the abort.</summary>
    public static Aborted AbortOf(ExtendedActorSystem system, Abort abort, ImmutableArray<string> participants)
    {
        // The reason for a refusal may be the application's own text.
        if (abort.Cause != AbortCause.Refused)
            abort = abort with { Reason = SettingNames.Of(system).In(abort.Reason) };
        try
        {
            return Aborted.Of(abort, participants, abort.Value is null ? null : Operations.Read(system, abort.Value));
        }
        catch (Exception unreadable) when (abort.Value is { Manifest: var manifest })
        {
            if (LogLimit.Of(system).TryPass("refusal that cannot be read", manifest))
                system.ConsensusLog().Warning("Aborted.Value is null, because this process cannot read the {0} of a refusal: {1}", manifest,
                    unreadable.Message);
            return Aborted.Of(abort, participants, value: null);
        }
    }

    public int IndexOf(string entityId) =>
        participants.Index().Where(p => MovableParticipants.EntityIdIn(p.Item) is { } id && id == entityId).ToList() is [var only]
            ? only.Index
            : throw new ArgumentException($"Not exactly one enlisted entity has the id '{entityId}'. Use the position.", nameof(entityId));

    public T Get<T>(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, participants.Length);
        if (!results.TryGetValue(index, out var written))
        {
            throw new InvalidOperationException($"The transaction is committed, but the result of {participants[index]} is not known. "
                + "That participant did not respond in time, or no longer keeps the result.");
        }

        return (written is null ? null : Operations.Read(system, written)) switch
        {
            T result => result,
            null when default(T) is null => default!,
            null => throw new InvalidOperationException($"{participants[index]} has returned no result. Override ResultOf in its class."),
            var other => throw new InvalidCastException($"The result of {participants[index]} is a {other.GetType()}, not a {typeof(T)}."),
        };
    }
}
