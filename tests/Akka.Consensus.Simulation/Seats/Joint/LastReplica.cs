using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>The end of each <see cref="JointRun"/>: all replicas but one disappear without a hand-over.</summary>
internal sealed class LastReplica(ReplicaSet replicas, SeatedGroup group, Prng random)
{
    public const string Serves = "one replica serves within 20 s after takeover-wait";
    public const string Alone = "the last replica becomes the only voter, and returns the other seats";
    public const string Decides = "the last replica decides the transactions of Paxos Commit that were in doubt";

    private const long Second = Schedule.Second;

    private World World => replicas.World;

    private IEnumerable<Transaction> InDoubt => JointPlan.Participants.Where(_ => group.Plan.HasTransactions)
        .SelectMany(name => ((ParticipantRole?)group.Cluster.Group.Role(new RoleAddress(Role.Participant, name)).Core)?.Branches ?? [])
        .Where(branch => branch is { IsInDoubt: true, Transaction.Protocol: CommitProtocol.PaxosCommit })
        .Select(branch => branch.Transaction);

    /// <param name="hasAllUsers">Whether the users of registers and transactions still run.</param>
    public void Play(bool hasAllUsers)
    {
        var older = InDoubt.ToList();
        World.Pass(random.Between(Second, 3 * Second));
        if (hasAllUsers && group.Plan.HasTransactions)
            PassUntil(() => InDoubt.Except(older).Any(), limit: 10 * Second);
        replicas.Wanted = 1;
        group.Cluster.Gateway = () => replicas.Processes.Find(process => process.IsActive)?.Holder.Seat!.Id;
        Action[] losses = [() => Crash(keep: 1), () => Crash(keep: 0), StopWithoutDatabase];
        random.Pick(losses)();
        if (random.Percent(30) || group.Plan.CrashesInChange)
            CrashHalfway();
        World.Pass(Second);
        if (hasAllUsers && InDoubt.Except(older).Any())
            World.Probes.Hit(JointProbe.LastReplicaInheritedATransactionInDoubt);
        var (seen, token, registers, commits) = (group.Seen, group.Seen.Token, group.Seen.Registers.Count, group.Seen.Commits);
        Demand(Serves, replicas.Plan.Wait + 19 * Second, () => seen.Token != token);
        Demand(Decides, 25 * Second, () => !hasAllUsers || !InDoubt.Except(older).Any());

        // A change of voters waits up to 30 s for transactions.
        Demand(Alone, 45 * Second, () => replicas.Holders.ToList() is [JointProcess { IsActive: true, Node.Id: var id } last]
            && last.Membership is { IsChanging: false, Voters: [var voter] } && voter == id);
        if (!hasAllUsers)
            return;
        Demand(Operations.Serves, 30 * Second,
            () => seen.Registers.Count > registers && (seen.Commits > commits || !group.Plan.HasTransactions));
    }

    private void Crash(int keep) => replicas.Staying.OrderBy(_ => random.Next()).Skip(keep).ToList().ForEach(replicas.Crash);

    /// <summary>The stopping replicas can neither hand over their votes nor release their seats.</summary>
    private void StopWithoutDatabase()
    {
        var stopping = replicas.Staying.OrderBy(_ => random.Next()).Skip(1).ToList();
        replicas.Database.TakeAway(4 * Second);
        stopping.ForEach(process => process.Stop());
        World.Pass(3 * Second);
        stopping.ForEach(replicas.Crash);
        World.Pass(Second);
    }

    /// <summary>Kills the replica after it has borrowed seats, or during its change of voters.</summary>
    private void CrashHalfway()
    {
        var isInChange = random.Percent(50) || group.Plan.CrashesInChange;
        PassUntil(() => replicas.Processes.Exists(process => process.Borrowed.Any()), limit: replicas.Plan.Wait + 15 * Second);
        if (isInChange)
            PassUntil(() => replicas.Processes.Exists(process => process is JointProcess { Membership.IsChanging: true }), 10 * Second);
        World.Pass(random.Between(1, isInChange ? Second / 4 : 4 * Second));
        Crash(keep: 0);
    }

    private void PassUntil(Func<bool> condition, long limit)
    {
        for (var end = World.Schedule.Now + limit; World.Schedule.Now < end && !condition();)
            World.Pass(10 * Schedule.Millisecond);
    }

    private void Demand(string what, long within, Func<bool> condition)
    {
        World.Liveness.Demand(what, within, condition, missing: () => $"{string.Join(", ", replicas.Processes)}; {group.Membership}");
        World.RunUntilLive();
    }
}
