using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the setups in which a participant would lose a vote, miss a decision, or run twice.</summary>
internal sealed class ParticipantChecks(IActorContext context, IPersistentIdentity actor, ParticipantRole role, ParticipantReports reports)
{
    private ParticipantProblems Problems => reports.Problems;

    // EnlistEntity cannot try the extractor with the application's other messages.
    public RecoveryResult JudgeShard() => MovableParticipants.IsInOtherShard(context.Self)
        ? RecoveryResult.Unusable($"The message extractor of {MovableParticipants.RouteOf(role.StableName!)} sends transactions and "
            + "other messages to different shards, so an entity can run twice. Let ShardId depend only on the entity id.")
        : RecoveryResult.Sound;

    public RecoveryResult JudgeJournal(bool isForDevelopment)
    {
        var config = context.System.Settings.Config;
        var plugin = OperationAdapters.JournalOf(actor, config);
        var type = config.GetString($"{plugin}.class", "");
        var result = RecoveryResult.Sound;
        if (type.Contains("RedisJournal", StringComparison.Ordinal))
        {
            result = RecoveryResult.Doubtful($"The journal {plugin} accepts a repeated sequence number, so two instances of a participant "
                + $"could both vote. {ReplayCheck.FencingRemedy}");
        }
        else if (type.Contains("MemoryJournal", StringComparison.Ordinal)
            || IsSqliteInMemory(config.GetString($"{plugin}.connection-string", "")))
        {
            role.MayHaveLostVotes = true;
            if (isForDevelopment || context.System.Settings.Setup.Get<TestKitSetup>().HasValue)
                Problems.Report($"{ParticipantProblems.InMemoryJournal} {plugin}. Production needs a durable journal.", degrades: true);
            else
                result = RecoveryResult.Doubtful($"The journal {plugin} loses its events when the process stops. Configure a durable one, "
                    + "for example with WithSqlPersistence. For development, call WithConsensusForDevelopment.");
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

        var operation = wiring.Read(prepare.Operation);
        obstacle = wiring.OperationChecks.FindUnknownMember(prepare.Operation, operation);
        return operation;
    }

    private static bool IsSqliteInMemory(string connection) => connection.Split(';', '?', '&')
        .Select(part => part.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant())
        .Any(part => part is "MODE=MEMORY" || part.EndsWith(":MEMORY:", StringComparison.Ordinal));
}
