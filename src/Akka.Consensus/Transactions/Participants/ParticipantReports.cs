using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Reports one participant's problems to the log, to health and to its callers, and decides when each report ends.</summary>
internal sealed class ParticipantReports(IActorContext context, IPersistentIdentity actor, ParticipantRole role, ILoggingAdapter log)
{
    private static readonly TimeSpan ProblemLifetime = TimeSpan.FromMinutes(5);

    private readonly ParticipantFailures _failures = ParticipantFailures.Of(context.System);
    private readonly LogLimit _logLimit = LogLimit.Of(context.System);
    private bool _hasWritten;

    public ParticipantProblems Problems { get; } = ParticipantProblems.Of(context.System);

    public bool IsInHook { get; private set; }

    private string Id => actor.PersistenceId;

    private string JournalId => actor.JournalPluginId ?? "";

    private string Name => role.StableName ?? ParticipantWiring.NameOf((ExtendedActorSystem)context.System, context.Self);

    /// <summary>The participant is stopping, because its recovery or a write has failed.</summary>
    /// <returns>Whether to log that.</returns>
    public bool Failed(bool isWrite, Exception cause)
    {
        _failures.Add(Name, isWrite, cause, isLasting: cause is EntityStateException || ParticipantFailures.IsAboutData(cause));
        return _logLimit.TryPass(isWrite ? "failed write" : "failed recovery", Id);
    }

    /// <summary>The participant has recovered, or has stored an event.</summary>
    public void Succeeded(bool isWrite)
    {
        _failures.JournalWorked(JournalId);
        if (!_hasWritten)
            _failures.Clear(Name, hasWritten: _hasWritten = isWrite);
    }

    public void LogRefusal(TransactionId id, Exception cause)
    {
        if (_logLimit.TryPass($"failure with {cause.GetType().Name}", Id))
        {
            log.Warning("{0} refuses transaction {1}: {2} ({3} in {4})", Id, id, cause.Message, cause.GetType().Name,
                $"{cause.TargetSite?.DeclaringType?.Name}.{cause.TargetSite?.Name}");
        }
    }

    /// <returns>The whole text, for a reply.</returns>
    public string Warn(string kind, string what)
    {
        var text = $"{Id} {what}";
        if (_logLimit.TryPass(kind, Id))
            log.Warning("{0}", text);
        return text;
    }

    /// <summary>Runs code of the application that only reacts to the state. A restart for its failure would delay transactions.</summary>
    public void RunHook(string name, Action hook)
    {
        try
        {
            IsInHook = true;
            hook();
        }
        catch (Exception failure) when (failure is not (InvariantException or EntityStateException))
        {
            if (_logLimit.TryPass($"failure of {name}", Id))
                log.Error(failure, "{0} of {1} threw an exception, and is not repeated. Its transactions are not affected.", name, Id);
        }
        finally
        {
            IsInHook = false;
        }
    }

    /// <summary>An id that the database refuses has no history. It is a mistake in a request, which must not degrade health.</summary>
    public void ReportFailure(Exception cause)
    {
        var isPermanent = cause is EntityStateException;
        if (isPermanent || !ParticipantFailures.IsRefusedByDatabase(cause))
        {
            // A driver quotes a connection string that it cannot read.
            Report(Id, $"The participant {Id} cannot recover. {Security.SecretText.Hide(cause.Message)}", isPermanent,
                !isPermanent && JournalScan.IsOutage(cause));
        }
    }

    /// <summary>Logs a problem, which degrades health until the participant recovers without one.</summary>
    public void ReportState(RecoveryResult result)
    {
        var effect = !result.MayServe ? "refuses to start"
            : result.MayVote ? "may have a wrong state"
            : "may have a wrong state, so it refuses transactions and commands";
        LogAndReport(Id, $"The participant {Id} {effect}. {result.Problem}");
        if (!result.MayServe)
            ReportSilence($"{effect}. {result.Problem}");
    }

    /// <summary>Gives the callers a cause if the participant does not vote at all.</summary>
    /// <param name="symptom">Completes the sentence "The participant X".</param>
    public void ReportSilence(string symptom) => _failures.AddRefusal(Name, symptom);

    /// <summary>The next instance would fail in the same way, so only a snapshot ends the report.</summary>
    public void ReportNoSnapshots(long events, string cause) => Report($"{Id}\nsnapshot",
        $"The participant {Id} has stored {events} events without a snapshot, and each recovery replays them. {cause}", isPermanent: true);

    public void SnapshotSaved() => Problems.ResolveEntity($"{Id}\nsnapshot");

    /// <summary>The journal has no trace of this loss, so a recovery must not end the report.</summary>
    public void ReportLostVote(TransactionId id) => LogAndReport($"{Id}\nvote",
        $"Transaction {id} was committed, but the journal of {Id} has lost its vote. Check that the operation was applied, and that "
        + "the journal is durable and the same on all nodes. Then restart this process to end the report.");

    /// <summary>The actors take the database from each other at each restart, so a recovery must not end the report.</summary>
    public void ReportDuplicate() => LogAndReport($"{Id}\nduplicate",
        $"The PostgreSQL participant {Id} runs more than once, and only the actor that started last can vote. Replace the actors on all "
        + "nodes with one cluster singleton, which WithPostgresParticipant starts. This report ends when this process restarts.");

    private void LogAndReport(string key, string problem)
    {
        Report(key, problem, isPermanent: true);
        if (_logLimit.TryPass("problem with their state", problem))
            log.Error("{0}", problem);
    }

    /// <summary>
    /// A recovery on another node does not clear the report here. So the report ends with the entity's shard. It expires if nothing here
    /// would show its end: a singleton may have moved, and nobody may call an entity again. That of an entity in an outage ends with the
    /// outage, because the next message starts the entity.
    /// </summary>
    private void Report(string key, string problem, bool isPermanent, bool isOutage = false)
    {
        var (self, shard, since) = (context.Self, MovableParticipants.ShardOf(context.Self), Clock.Now);
        var owner = shard ?? context.Parent;
        var expires = role.StableName is not null && (shard is null || !isPermanent);
        var (failures, failedJournal) = (_failures, isOutage && MovableParticipants.StartsOnDemand(self) ? JournalId : null);
        Problems.ReportEntity(key, self, problem, isOver: () => owner.HasStopped()
            || (expires && self.HasStopped() && Clock.Now - since > ProblemLifetime)
            || (failedJournal is not null && failures.HasJournalWorked(failedJournal, since)));
    }
}
