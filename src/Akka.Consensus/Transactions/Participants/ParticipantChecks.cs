using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the setups in which a participant would lose a vote, miss a decision, or run twice.</summary>
internal sealed class ParticipantChecks(IActorContext context, IPersistentIdentity actor, ParticipantRole role, ParticipantReports reports)
{
    private PluginWatches? _databases;

    /// <summary>Why a snapshot may be lost although the journal is not; null if there is no sign of that.</summary>
    public string? SnapshotLoss => _databases?.Snapshots?.Problem;

    private ParticipantProblems Problems => reports.Problems;

    public static bool IsSqliteInMemory(string? connection) => (connection ?? "").Split(';', '?', '&')
        .Select(part => part.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant())
        .Any(part => part is "MODE=MEMORY" || part.EndsWith(":MEMORY:", StringComparison.Ordinal));

    /// <summary>Holds back the end of a recovery until this process has checked the databases. An outage fails the recovery.</summary>
    /// <returns>The message for Akka's recovery; null for none.</returns>
    public object? AwaitDatabases(object? message)
    {
        if (message is not RecoverySuccess)
            return message;
        var check = (_databases = PluginWatches.Of(context.System, actor)).CheckOnceAsync();
        if (check.IsCompletedSuccessfully)
            return message;
        check.PipeTo(context.Self, success: () => new DatabasesChecked(this, message),
            failure: cause => new DatabasesChecked(this, new ReplayMessagesFailure(cause)));
        return null;
    }

    /// <returns>What <see cref="AwaitDatabases"/> has held back; null for any other message.</returns>
    public object? Resume(object message) => message is DatabasesChecked done && done.Owner == this ? done.End : null;

    // EnlistEntity cannot try the extractor with the application's other messages.
    public RecoveryResult JudgeShard() => MovableParticipants.IsInOtherShard(context.Self)
        ? RecoveryResult.Unusable($"The message extractor of {MovableParticipants.RouteOf(role.StableName!)} sends transactions and "
            + "other messages to different shards, so an entity can run twice. Let ShardId depend only on the entity id.")
        : RecoveryResult.Sound;

    /// <param name="isForDevelopment">Whether the node runs in development mode.</param>
    /// <param name="hasHistory">Whether this participant has stored anything, which it may have to finish.</param>
    public RecoveryResult JudgeJournal(bool isForDevelopment, bool hasHistory)
    {
        if (!hasHistory && _databases?.Journal?.FirstUseRefusal is { } refusal)
            return RecoveryResult.Unusable(refusal);
        var config = context.System.Settings.Config;
        var plugin = OperationAdapters.JournalOf(actor, config);
        var type = config.GetString($"{plugin}.class", "");
        var result = RecoveryResult.Sound;
        if (type.Contains("RedisJournal", StringComparison.Ordinal))
        {
            result = RecoveryResult.CannotVote($"The journal {plugin} accepts a repeated sequence number, so two instances of a "
                + $"participant could both vote. {ReplayCheck.FencingRemedy}");
        }
        else if (type.Contains("MemoryJournal", StringComparison.Ordinal)
            || IsSqliteInMemory(config.GetString($"{plugin}.connection-string"))) // GetConfig would merge the section for each entity
        {
            role.MayHaveLostVotes = true;
            if (isForDevelopment || context.System.Settings.Setup.Get<TestKitSetup>().HasValue)
                Problems.Report($"{ParticipantProblems.InMemoryJournal} {plugin}. Production needs a durable journal.", degrades: true);
            else
                result = RecoveryResult.CannotVote($"The journal {plugin} loses its events when the process stops. Configure a durable "
                    + "one, for example with WithSqlPersistence. For development, call WithConsensusForDevelopment.");
        }

        return result;
    }

    /// <inheritdoc cref="IEntityCode{TState}.Read"/>
    public object Read(PrepareBranch prepare, ParticipantWiring wiring, out string? obstacle)
    {
        if (role.StableName is { } name && role.NameIn(prepare.Transaction) != name)
        {
            throw new InvalidOperationException($"The transaction has enlisted {MovableParticipants.RouteOf(name)} by an actor path, so "
                + "its decision would be lost if the actor moved. Use EnlistEntity or EnlistSingleton.");
        }

        _databases?.Journal?.RequireDurable();
        _databases?.Snapshots?.Refresh();
        var operation = wiring.Read(prepare.Operation);
        obstacle = wiring.OperationChecks.FindUnknownMember(prepare.Operation, operation);
        return operation;
    }
}

/// <summary>Ends the recovery of one instance of a participant.</summary>
internal sealed record DatabasesChecked(ParticipantChecks Owner, object End) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
