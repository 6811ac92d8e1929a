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
        replicas.Wanted = 1;
        Action[] losses = [() => Crash(keep: 1), () => Crash(keep: 0), StopWithoutDatabase];
        random.Pick(losses)();
        if (random.Percent(30))
            CrashHalfway();
        World.Pass(Second);
        var (seen, token, registers, commits) = (group.Seen, group.Seen.Token, group.Seen.Registers.Count, group.Seen.Commits);
        Demand(Serves, replicas.Plan.Wait + 19 * Second, () => seen.Token != token);
        Demand(Alone, 30 * Second, () => replicas.Holders.ToList() is [JointProcess { IsActive: true, Node.Id: var id } last]
            && last.Membership is { IsChanging: false, Voters: [var voter] } && voter == id);
        if (!hasAllUsers)
            return;
        Demand(Decides, 30 * Second, () => !InDoubt.Except(older).Any());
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

    private void CrashHalfway()
    {
        var end = World.Schedule.Now + replicas.Plan.Wait + 15 * Second;
        while (World.Schedule.Now < end && !replicas.Processes.Exists(process => process.Borrowed.Any()))
            World.Pass(Second / 10);
        World.Pass(random.Between(1, 4 * Second));
        Crash(keep: 0);
    }

    private void Demand(string what, long within, Func<bool> condition)
    {
        World.Liveness.Demand(what, within, condition, missing: () => $"{string.Join(", ", replicas.Processes)}; {group.Membership}");
        World.RunUntilLive();
    }
}
