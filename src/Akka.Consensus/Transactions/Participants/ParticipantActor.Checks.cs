using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Transactions;

// Finds the setups in which a participant would lose a vote, or miss a decision.
public abstract partial class ParticipantActor
{
    private static readonly TimeSpan ProblemLifetime = TimeSpan.FromMinutes(5);

    private protected ParticipantProblems Problems { get; } = ParticipantProblems.Of(Context.System);

    private protected virtual void OnVoteLost(TransactionId id) => _log.Error(
        "Transaction {0} was committed, but the journal of {1} has lost its vote. Check that the operation was applied, and that "
        + "the journal is durable and the same on all nodes.", id, PersistenceId);

    /// <returns>What is wrong with the recovered state, and whether the participant starts with it.</returns>
    private protected virtual (string? Problem, bool MayStart) CompleteRecovery() => (null, true);

    private protected void ReportFailure(Exception cause) =>
        Report($"The participant {PersistenceId} cannot recover. {cause.Message}", isPermanent: cause is EntityStateException);

    /// <summary>
    /// A recovery on another node does not clear the report here. So the report ends with the entity's shard. It expires if nothing here
    /// would show its end: a singleton may have moved, and after an outage nobody may call an entity again.
    /// </summary>
    private void Report(string problem, bool isPermanent)
    {
        var (self, shard, since) = (Self, MovableParticipants.ShardOf(Self), Clock.Now);
        var owner = shard ?? Context.Parent;
        var expires = Role.StableName is not null && (shard is null || !isPermanent);
        Problems.ReportEntity(PersistenceId, problem,
            isOver: () => owner.HasStopped() || (expires && self.HasStopped() && Clock.Now - since > ProblemLifetime));
    }

    /// <returns>Whether the participant may start.</returns>
    private bool CheckState()
    {
        var (problem, mayStart) = CompleteRecovery();
        if (problem is null)
        {
            Problems.ResolveEntity(PersistenceId);
            return true;
        }

        var text = $"The participant {PersistenceId} {(mayStart ? "may have a wrong state" : "refuses to start")}. {problem}";
        Report(text, isPermanent: true);
        _log.Error("{0}", text);
        return mayStart;
    }

    // EnlistEntity cannot try the extractor with the application's other messages.
    private void CheckShard()
    {
        if (MovableParticipants.IsInOtherShard(Self))
        {
            Problems.Report($"The message extractor of {MovableParticipants.RouteOf(Role.StableName!)} sends transactions and other "
                + "messages to different shards, so an entity can run twice. Let ShardId depend only on the entity id.", degrades: true);
        }
    }

    /// <returns>Whether the recovered state may be used.</returns>
    private bool CheckJournal(bool hasGaps)
    {
        var config = Context.System.Settings.Config;
        var plugin = string.IsNullOrEmpty(JournalPluginId) ? config.GetString("akka.persistence.journal.plugin") : JournalPluginId;
        var type = config.GetString($"{plugin}.class", "");
        if (type.Contains("MemoryJournal", StringComparison.Ordinal))
        {
            Role.MayHaveLostVotes = true;
            Problems.Report($"Participants of transactions store their votes in the in-memory journal {plugin}. After a restart, a "
                + "committed transaction can be applied only in part. Set akka.persistence.journal.plugin to a durable journal.",
                degrades: true);
        }

        if (Role.StableName is null || ReplayFilterCheck.FindProblem(config, plugin) is not { } problem)
            return true;
        Problems.Report(problem, degrades: true);
        if (hasGaps)
            _log.Error("{0} is stopping, because some of its events were not replayed. {1}", PersistenceId, problem);
        return !hasGaps;
    }

    private void CheckEnlistment(Transaction transaction)
    {
        if (Role.StableName is not { } name)
            return;
        if (Role.NameIn(transaction) != name)
        {
            Problems.Report($"A transaction has enlisted {MovableParticipants.RouteOf(name)} by an actor path. If the actor moves after "
                + "its vote, the decision never reaches it. Use EnlistEntity or EnlistSingleton.", degrades: false);
        }
    }
}
