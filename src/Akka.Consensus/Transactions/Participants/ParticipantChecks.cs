using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the setups in which a participant would lose a vote or miss a decision.</summary>
internal sealed class ParticipantChecks(IActorContext context, IPersistentIdentity actor, ParticipantRole role, ParticipantReports reports)
{
    private ParticipantProblems Problems => reports.Problems;

    /// <summary>Another name alone is no problem: an actor may have a new address, and a region a new name.</summary>
    public void CheckOwners(VoteOwners owners)
    {
        var other = role.Branches.Select(b => owners.RivalIn(b.Transaction)).FirstOrDefault(rival => rival is not null);
        if ((other ?? (IsOfSameRegion(owners.Latest) ? owners.Latest : null)) is { } owner)
            reports.ReportOtherOwner(owner);
    }

    // EnlistEntity cannot try the extractor with the application's other messages.
    public void CheckShard()
    {
        if (MovableParticipants.IsInOtherShard(context.Self))
        {
            Problems.Report($"The message extractor of {MovableParticipants.RouteOf(role.StableName!)} sends transactions and other "
                + "messages to different shards, so an entity can run twice. Let ShardId depend only on the entity id.", degrades: true);
        }
    }

    /// <returns>Whether the recovered state may be used.</returns>
    public bool CheckJournal(bool hasGaps)
    {
        var config = context.System.Settings.Config;
        var plugin = OperationAdapters.JournalOf(actor, config);
        var type = config.GetString($"{plugin}.class", "");
        if (type.Contains("MemoryJournal", StringComparison.Ordinal))
        {
            role.MayHaveLostVotes = true;
            Problems.Report($"{ParticipantProblems.InMemoryJournal} {plugin}. After a restart, a committed transaction can be applied only "
                + "in part. Set akka.persistence.journal.plugin to a durable journal.", degrades: true);
        }
        else if (type.Contains("RedisJournal", StringComparison.Ordinal))
        {
            var unfenced = $"The journal {plugin} accepts a repeated sequence number, so two instances of a participant can both vote. "
                + ReplayCheck.FencingRemedy;
            Problems.Report(unfenced, degrades: false);
            reports.ReportUnfenced(plugin, unfenced);
        }

        if (role.StableName is null || ReplayFilterCheck.FindProblem(config, plugin) is not { } problem)
            return true;
        Problems.Report(problem, degrades: true);
        if (!hasGaps)
            return true;
        reports.ReportFilteredEvents(problem);
        return false;
    }

    public void CheckEnlistment(Transaction transaction)
    {
        if (role.StableName is { } name && role.NameIn(transaction) != name)
        {
            Problems.Report($"A transaction has enlisted {MovableParticipants.RouteOf(name)} by an actor path. If the actor moves after "
                + "its vote, the decision never reaches it. Use EnlistEntity or EnlistSingleton.", degrades: false);
        }
    }

    private bool IsOfSameRegion(string? other) => other is not null && role.StableName is { } name && other != name
        && MovableParticipants.RouteOf(other) == MovableParticipants.RouteOf(name);
}
