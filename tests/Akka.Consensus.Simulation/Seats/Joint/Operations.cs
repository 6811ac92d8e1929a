using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Members;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>The end of a <see cref="JointRun"/>: the group recovers, and its replicas are scaled, replaced and restored.</summary>
internal sealed class Operations(ReplicaSet replicas, SeatedGroup group, Prng random, Node lockUser)
{
    public const string Serves = "the group on seats serves again";
    public const string Settles = "the voters follow the replicas";
    public const string Quorum = "the replicas that stay are a quorum, and one suffices after all have stopped";
    public const string Crashes = "a crash does not leave a sole voter";
    public const string Survivors = "no node outlives the commits that the group has given up";
    public const string Replaced = "a seat that alone has lost votes is replaced";

    private const long Second = Schedule.Second;
    private const long SettleTime = 30 * Second;
    private const long LongSession = 15 * Second;

    private bool _hasAllUsers = true;

    private World World => replicas.World;

    private Membership Membership => group.Membership;

    private long TakeoverTime => 3 * replicas.Plan.Wait + SettleTime;

    public void Play()
    {
        Recover();
        Action[] operations = [ScaleDown, ScaleDown, ScaleToZero, BlueGreen, Roll, CrashOne];
        random.Pick(operations)();
        Action[] losses = [LoseRows, LoseRows, Wipe, LoseVotesOfOne, () => { }];
        random.Pick(losses)();
        Action[] endings = [Restore, RollBack, Swap, () => { }, () => { }];
        random.Pick(endings)();
        var token = group.Seen.Token;
        Demand(Serves, TakeoverTime, () => group.Seen.Token != token);
        new LastReplica(replicas, group, random).Play(_hasAllUsers);
    }

    private void Recover()
    {
        replicas.Wanted = Math.Max(replicas.Wanted, 1);
        Demand(Serves, replicas.Plan.LongestFault,
            () => replicas.Database.IsCalm && replicas.Processes.TrueForAll(process => !process.IsPaused));
        var (seen, token, registers, commits) = (group.Seen, group.Seen.Token, group.Seen.Registers.Count, group.Seen.Commits);
        Demand(Serves, TakeoverTime,
            () => seen.Token != token && seen.Registers.Count > registers && (seen.Commits > commits || !group.Plan.HasTransactions));
        Settle(TakeoverTime);
        if (replicas.Wanted >= group.Plan.Voters)
            return;
        replicas.Wanted = group.Plan.Voters;
        Settle(TakeoverTime);
    }

    private void ScaleDown()
    {
        var voters = Membership.Voters.Length;
        Stop(Some(random.Below(replicas.Wanted)));
        if (voters > 1 && Membership.Voters.Length == 1)
            World.Probes.Hit(JointProbe.VotersShrankToOne);
    }

    private void ScaleToZero()
    {
        Stop(replicas.Staying);
        World.Probes.Hit(JointProbe.AllReplicasStopped);
        World.Pass(random.Between(0, 12 * Second));
        Start(random.Pick([1, 1, 3]));
    }

    private void BlueGreen()
    {
        var blue = replicas.Staying;
        Start(blue.Count);
        Stop(blue);
    }

    /// <summary>A rollout with a surge of one replica.</summary>
    private void Roll()
    {
        foreach (var old in Some(3))
        {
            Start(1);
            Stop([old]);
        }
    }

    private void CrashOne()
    {
        var voters = Membership.Voters.Length;
        replicas.Wanted--;
        replicas.Crash(Some(1)[0]);
        World.Pass(random.Between(0, 35 * Second));
        if (voters > 1 && Membership.Voters.Length == 1)
            World.Violate(Crashes, $"{Membership}");
        replicas.Wanted++;
        Settle(TakeoverTime);
    }

    /// <summary>The clients go on, and all oracles apply. Afterwards, the successors of all replicas read what was written again.</summary>
    private void LoseRows()
    {
        var (losses, earlier) = (new RowLosses(replicas, random), replicas.Database.Content);
        World.Pass(random.Between(1, random.Pick([Second / 10, 5 * Second])));
        if (random.Percent(30))
            Start(1);
        if (random.Percent(60))
            losses.GoBackTo(earlier);
        else
            losses.Delete();

        // A row may count whose confirmation was just on its way.
        World.Pass(Second);
        Demand(RowLosses.Repairs, losses.Patience, () => losses.IsRepaired);
        Settle(SettleTime);
        replicas.Proofs.AddRange(replicas.Processes.Select(process => process.Id));
        replicas.Processes.ForEach(replicas.Crash);
        Recover();
        World.Probes.Hit(JointProbe.GroupStartedAfterARepair);
    }

    /// <summary>A follower crashes, and the database loses its last votes, which the leader has counted.</summary>
    private void LoseVotesOfOne()
    {
        var voters = replicas.Processes.Cast<JointProcess>().Where(process => Membership.IsVoter(process.Holder.Seat!.Id)).ToList();
        if (voters.Count < 3 || voters.Count < Membership.Voters.Length)
            return;
        var (follower, revision) = (voters.First(process => process.Proposer is not { Leader.IsServing: true }), Membership.Revision);
        World.Pass(Second);
        var earlier = replicas.Database.Content;
        World.Pass(random.Between(2 * Second, 10 * Second));

        // Nobody may have counted the follower's rows of a change of voters, and no group survives a loss that nobody notices.
        if (Membership.Revision != revision)
            return;
        replicas.IsSuspended = true;
        replicas.Crash(follower);
        replicas.Proofs.Add(follower.Id);
        World.Pass(Second);
        new RowLosses(replicas, random).LoseVotes(follower.Holder.Seat!, earlier);
        (group.Forgetful, replicas.IsSuspended) = (follower.Holder.Seat!.Id, false);
        World.Pass(SettleTime);
        if (replicas.All.Values.Count(process => process is JointProcess { LacksVotes: true }) > 1)
            World.Violate(Replaced, Describe());
        Settle(TakeoverTime);
    }

    /// <summary>The tables are emptied while a seat is free. Then as many replicas start as there are seats.</summary>
    private void Wipe()
    {
        if (replicas.Wanted == 1)
            Start(1);
        Stop(Some(1));
        if (random.Percent(40))
            AwaitTake();
        var losses = new RowLosses(replicas, random);
        losses.Wipe();
        World.Pass(Second);
        Demand(RowLosses.Repairs, losses.Patience, () => losses.IsRepaired);
        replicas.Wanted = Math.Max(group.Plan.Voters, replicas.Wanted + 1);

        // Two of five voters may have lost their journals, and they are replaced one after the other.
        Settle(TakeoverTime + SettleTime);
        World.Probes.Hit(JointProbe.GroupGrewAfterAWipe);
    }

    /// <summary>
    /// A backup from before the last deployment is restored under the replicas, while a client holds the lock. One of them may be paused
    /// until the restored group serves. Only the oracles of the lock remain.
    /// </summary>
    private void Swap()
    {
        var (content, history) = (replicas.Database.Content, replicas.Checker.History);
        BlueGreen();
        StopClients();
        var holder = GrantLongLock();
        if (replicas.Wanted > 1 && random.Percent(60))
            Some(1)[0].Pause(random.Between(2 * replicas.Plan.Wait, TakeoverTime), stopsClock: false);
        group.AbandonLog();
        replicas.IsSuspended = true;
        new DatabaseSwap(replicas).Begin(content, history, outlastsHolds: false);
        replicas.Database.DropIndex(random.Between(0, replicas.Plan.Wait * 2 / 3));
        replicas.Proofs.AddRange(history.Table.Seats.Select(seat => seat.Holder).Where(process => process != 0));
        Demand(Survivors, SettleTime, () => replicas.Processes.TrueForAll(process => process.IsPaused));
        replicas.Processes.ForEach(process => process.Stop());
        (replicas.IsSuspended, var token) = (false, group.Seen.Token);
        lockUser.Start();
        Demand(Serves, TakeoverTime + SettleTime, () => group.Seen.Token != token);
        Demand(Survivors, TakeoverTime, () => !replicas.Processes.Exists(process => process.IsOutsider));
        World.Probes.Hit(JointProbe.LockWasGrantedAfterASwap);
        holder.Crash();
        World.Pass(LongSession);
    }

    /// <summary>Starts a replica, and pauses it after its take: before it reads its journal, or when it has read a part.</summary>
    private void AwaitTake()
    {
        replicas.Wanted++;
        Demand(Settles, SettleTime, () => replicas.Processes.Count(process => process.Holder.Phase == SeatPhase.Held) == replicas.Wanted);
        var taker = replicas.Processes[^1];
        if (random.Percent(60))
            Demand(Settles, SettleTime, () => taker.HasRecovered || taker.Journal.Rows.LastRows.Any());
        taker.Pause(4 * Second, stopsClock: false);
    }

    private void StopClients()
    {
        World.All.Where(node => node.IsUp && World.Clients.Contains(node)).ToList().ForEach(node => node.Crash());
        group.EndLeases();
        _hasAllUsers = false;
        World.Pass(10 * Second);
    }

    /// <summary>Starts a client that keeps the lock, with a long session.</summary>
    private Node GrantLongLock()
    {
        var token = group.Seen.Token;
        var holder = group.Cluster.AddClient(node => new LockUser(group.Cluster, node, group.Seen, TimeSpan.FromMicroseconds(LongSession))
        {
            Pace = Pace.Slow,
            Releases = false,
        });
        holder.Start();
        Demand(Serves, SettleTime, () => group.Seen.Token != token);
        World.Pass(Second);
        return holder;
    }

    /// <summary>
    /// The voters crash together with the primary, whose standby lacks the grant of a lock. Another replica notices the loss before their
    /// successors start. Only the oracles of the lock remain.
    /// </summary>
    private void RollBack()
    {
        if (replicas.Wanted <= Membership.Voters.Length)
            Start(1);
        StopClients();
        var earlier = replicas.Database.Content;
        var holder = GrantLongLock();

        var voters = replicas.Processes.FindAll(process => Membership.IsVoter(process.Holder.Seat!.Id));
        var crashing = voters.Take(replicas.Wanted > voters.Count ? voters.Count : (voters.Count / 2) + 1).ToList();
        if (crashing.Count == replicas.Wanted)
        {
            holder.Crash();
            lockUser.Start();
            return;
        }

        group.AbandonLog();
        (replicas.IsSuspended, replicas.Checker.MayLoseVotes) = (true, true);
        new RowLosses(replicas, random).GoBackTo(earlier);
        replicas.Proofs.AddRange(crashing.Select(process => process.Id));
        crashing.ForEach(replicas.Crash);
        Demand(RowLosses.Repairs, SettleTime, () => replicas.Checker.Table.Loss is { IsRepaired: false });
        (replicas.IsSuspended, var token) = (false, group.Seen.Token);
        lockUser.Start();
        Demand(Serves, TakeoverTime + SettleTime, () => group.Seen.Token != token);
        if (replicas.Processes.Exists(process => process.IsActive && process.Holder.Seat!.TakenIn < replicas.Checker.Table.Loss!.NoticedIn))
            World.Violate(Survivors, Describe());
        World.Probes.Hit(JointProbe.LockWasGrantedAfterARollback);
        holder.Crash();
        World.Pass(LongSession);
    }

    /// <summary>All journals return to one moment, so no node can notice that. The users of the lock check that tokens rise.</summary>
    private void Restore()
    {
        var (content, history, wanted) = (replicas.Database.Content, replicas.Checker.History, replicas.Wanted);
        World.Pass(random.Between(2 * Second, 10 * Second));
        if (random.Percent(50))
            ScaleDown();
        replicas.Wanted = 0;
        replicas.Processes.ForEach(process => process.Exit("is stopped for the restore"));
        World.All.Where(node => node.IsUp).ToList().ForEach(node => node.Crash());
        World.Pass(3 * Second);
        group.AbandonLog();
        replicas.Database.Restore(content);
        replicas.Checker.GoBackTo(history);
        replicas.Wanted = wanted;

        // A restore takes back the latest registers and transactions, so their users stay down.
        lockUser.Start();
        _hasAllUsers = false;
        var token = group.Seen.Token;
        Demand(Serves, TakeoverTime, () => group.Seen.Token != token);
        World.Probes.Hit(JointProbe.LockWasGrantedAfterARestore);
    }

    private void Start(int count)
    {
        replicas.Wanted += count;
        Settle(SettleTime);
    }

    /// <summary>The replicas stop at the same moment, within some seconds, or one after another.</summary>
    private void Stop(List<SeatProcess> stopping)
    {
        var spread = random.Pick<long?>([1, 1, Second, 5 * Second, null]);
        foreach (var process in stopping)
        {
            replicas.Wanted--;
            process.Stop(after: random.Between(1, spread ?? 1));
            if (spread is null)
                Demand(Settles, SettleTime, () => !process.IsUp);
        }

        Demand(Settles, SettleTime, () => !stopping.Exists(process => process.IsUp));
        var isEnough = replicas.Wanted == 0
            ? Membership is { Voters.Length: 1, IsChanging: false }
            : new[] { Membership.Voters, Membership.Former }.All(voters => voters.IsEmpty || HasQuorum(voters));
        if (!isEnough)
            World.Violate(Quorum, Describe());
        if (replicas.Wanted > 0)
            Settle(SettleTime);
    }

    private bool HasQuorum(IReadOnlyCollection<NodeId> voters) => 2 * voters.Count(Runs) > voters.Count;

    private bool Runs(NodeId id) => replicas.Processes.Exists(process => process.IsActive && process.Holder.Seat!.Id == id);

    /// <summary>Waits until each replica is a member, as many voters run as the replicas allow, and a lock is granted.</summary>
    private void Settle(long within)
    {
        var token = group.Seen.Token;
        var fewest = Math.Min(group.Plan.Voters, replicas.Wanted - ((replicas.Wanted + 1) % 2));
        Demand(Settles, within, () => group.Seen.Token != token && !Membership.IsChanging && Membership.Voters.Count(Runs) >= fewest
            && replicas.Holders.Count() == replicas.Wanted && replicas.Processes.TrueForAll(IsMember));
        World.Pass(random.Between(0, 2 * Second));
    }

    private bool IsMember(SeatProcess process) => process is JointProcess { IsActive: true, IsDismissed: false, Node.Id: var id } joint
        && Membership.Find(id) is { Role: not MemberRole.Leaving } && joint.Membership.Find(id) is not null;

    private List<SeatProcess> Some(long count) => [.. replicas.Staying.OrderBy(_ => random.Next()).Take((int)count)];

    private string Describe() => $"{replicas.Wanted} replicas: {string.Join(", ", replicas.Processes)}; {Membership}";

    private void Demand(string what, long within, Func<bool> condition)
    {
        World.Liveness.Demand(what, within, condition, missing: Describe);
        World.RunUntilLive();
    }
}
