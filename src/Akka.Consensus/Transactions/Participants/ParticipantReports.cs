using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Pattern;
using Akka.Persistence;
using Subject = Akka.Consensus.Transactions.Runtime.ParticipantCondition.Subject;

namespace Akka.Consensus.Transactions;

/// <summary>Reports one participant's problems to the log, to health and to its callers, and decides when each report ends.</summary>
internal sealed class ParticipantReports(IActorContext context, IPersistentIdentity actor, ParticipantRole role, ILoggingAdapter log)
{
    private static readonly TimeSpan ProblemLifetime = TimeSpan.FromMinutes(5);

    // While a transaction or a call waits for a participant, it has tried to write again by then.
    private static readonly TimeSpan WriteRetryTime = TimeSpan.FromSeconds(30);

    private readonly ParticipantConditions _conditions = ParticipantConditions.Of(context.System);
    private readonly IActorRef _self = context.Self;
    private readonly LogLimit _logLimit = LogLimit.Of(context.System);
    private bool _hasWritten;

    public ParticipantProblems Problems { get; } = ParticipantProblems.Of(context.System);

    public bool IsInHook { get; private set; }

    private string Id => actor.PersistenceId;

    private string JournalId => actor.JournalPluginId ?? "";

    private string Name => field ??= role.StableName ?? ParticipantWiring.NameOf((ExtendedActorSystem)context.System, _self);

    private IActorRef Owner => MovableParticipants.ShardOf(_self) ?? context.Parent;

    /// <summary>Whether to log that the participant is stopping, because its recovery or a write has failed.</summary>
    public bool MayLogFailure(bool isWrite) => _logLimit.TryPass(isWrite ? "failed write" : "failed recovery", Id);

    /// <summary>The participant has begun to wait for its recovery, or for its next write.</summary>
    public void AwaitsJournal(bool isWrite) => _conditions.BeginWait(_self, Name, isWrite);

    /// <summary>The participant has recovered, or has stored an event.</summary>
    public void Succeeded(bool isWrite)
    {
        _conditions.EndWait(_self);
        _conditions.JournalWorked(JournalId, isWrite);
        if (_hasWritten)
            return;

        // Failed writes count until it has also written. Each stops the actor, so only its first write can end them.
        _conditions.End(About(Subject.Refusal));
        if (isWrite)
            _conditions.End(About(Subject.Write));
        _hasWritten = isWrite;
    }

    public void Stopped() => _conditions.EndWait(_self);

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

    /// <summary>The participant cannot build its state.</summary>
    public void ReportFailure(Exception cause)
    {
        var (isPermanent, text) = (cause is EntityStateException, ParticipantFailures.Describe("cannot recover", cause));
        var isLasting = isPermanent || ParticipantFailures.IsAboutData(cause);
        if (!isPermanent && ParticipantFailures.IsRefusedByDatabase(cause))
        {
            // An id that the database refuses has no history. It is a mistake in a request, which must not degrade health.
            ReportSilence(text);
        }
        else if (!isLasting && (JournalScan.IsOutage(cause) || cause is RecoveryTimedOutException))
        {
            ReportOutage(ParticipantFailures.Describe("cannot recover, because its journal or snapshot store is unavailable", cause));
        }
        else
        {
            // A driver quotes a connection string that it cannot read.
            var problem = $"The participant {Id} cannot recover. {Security.SecretText.Hide(cause.Message)}";
            _conditions.Report(Degraded(Subject.State, problem, isPermanent) with { Cause = text, IsLasting = isLasting });
        }
    }

    /// <summary>A journal that can be read may still refuse writes, so a recovery ends the report only if no write fails again.</summary>
    public void ReportFailedWrite(Exception cause)
    {
        var text = ParticipantFailures.Describe("cannot write to its journal", cause);
        if (ParticipantFailures.IsAboutData(cause))
        {
            _conditions.Report(About(Subject.Write) with { Cause = text, IsLasting = true });
            return;
        }

        var (conditions, journal, since, owner) = (_conditions, JournalId, Clock.Now, Owner);
        _conditions.Report(About(Subject.Write) with
        {
            Cause = text,
            Problem = $"The participant {Id} {text}",

            // After a move, the database may refuse the first write, because it collides with the last one of the previous instance.
            MayBeTransient = cause is not OpenCircuitException && cause.GetBaseException() is not (TimeoutException or SocketException),
            IsOver = () => owner.HasStopped() || Clock.Now - since > ProblemLifetime
                || conditions.HasJournalWorked(journal, isWrite: true, since)
                || (Clock.Now - since > WriteRetryTime && conditions.HasJournalWorked(journal, isWrite: false, since)),
        });
    }

    /// <summary>Logs a problem, which degrades health until the participant recovers without one.</summary>
    public void ReportState(RecoveryResult result)
    {
        var effect = !result.MayServe ? "refuses to start"
            : result.MayVote ? "may have a wrong state"
            : "may have a wrong state, so it refuses transactions and commands";
        LogAndReport(Subject.State, $"The participant {Id} {effect}. {result.Problem}",
            lastingCause: result.MayServe ? null : $"{effect}. {result.Problem}");
    }

    public void RecoveredSoundly() => _conditions.End(About(Subject.State));

    /// <summary>Gives the callers a cause if the participant does not vote at all.</summary>
    /// <param name="symptom">Completes the sentence "The participant X".</param>
    public void ReportSilence(string symptom) => _conditions.Report(About(Subject.Refusal) with { Cause = symptom, IsLasting = true });

    /// <summary>The next instance would fail in the same way, so only a snapshot ends the report.</summary>
    public void ReportNoSnapshots(long events, string cause) => _conditions.Report(Degraded(Subject.Snapshot,
        $"The participant {Id} has stored {events} events without a snapshot, and each recovery replays them. {cause}", isPermanent: true));

    public void SnapshotSaved() => _conditions.End(About(Subject.Snapshot));

    /// <summary>The journal has no trace of this loss, so a recovery must not end the report.</summary>
    public void ReportLostVote(TransactionId id) => LogAndReport(Subject.LostVote,
        $"Transaction {id} was committed, but the journal of {Id} has lost its vote. Check that the operation was applied, and that "
        + "the journal is durable and the same on all nodes. Then restart this process to end the report.");

    /// <summary>The actors take the database from each other at each restart, so a recovery must not end the report.</summary>
    public void ReportDuplicate() => LogAndReport(Subject.Duplicate,
        $"The PostgreSQL participant {Id} runs more than once, and only the actor that started last can vote. Replace the actors on all "
        + "nodes with one cluster singleton, which WithPostgresParticipant starts. This report ends when this process restarts.");

    private void LogAndReport(Subject subject, string problem, string? lastingCause = null)
    {
        var condition = Degraded(subject, problem, isPermanent: true);
        _conditions.Report(lastingCause is null ? condition : condition with { Cause = lastingCause, IsLasting = true });
        if (_logLimit.TryPass("problem with their state", problem))
            log.Error("{0}", problem);
    }

    /// <summary>The report of an entity ends with the outage, because the next message starts the entity.</summary>
    private void ReportOutage(string cause)
    {
        var condition = Degraded(Subject.State, $"The participant {Id} {cause}", isPermanent: false) with { Cause = cause };
        var (conditions, journal, since) = (_conditions, JournalId, condition.At);
        _conditions.Report(!MovableParticipants.StartsOnDemand(_self) ? condition : condition with
        {
            IsOver = () => condition.IsOver() || conditions.HasJournalWorked(journal, isWrite: false, since)
                || conditions.HasJournalWorked(journal, isWrite: true, since),
        });
    }

    /// <summary>
    /// A recovery on another node does not clear the report here. So the report ends with the entity's shard. It expires if nothing here
    /// would show its end: a singleton may have moved, and nobody may call an entity again.
    /// </summary>
    private ParticipantCondition Degraded(Subject subject, string problem, bool isPermanent)
    {
        var (self, owner, since) = (_self, Owner, Clock.Now);
        var expires = role.StableName is not null && (MovableParticipants.ShardOf(self) is null || !isPermanent);
        return About(subject) with
        {
            Problem = problem,
            IsOver = () => owner.HasStopped() || (expires && self.HasStopped() && Clock.Now - since > ProblemLifetime),
        };
    }

    private ParticipantCondition About(Subject subject) => new(Name, subject, _self) { PersistenceId = Id };
}
