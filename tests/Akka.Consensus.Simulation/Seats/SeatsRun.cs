using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>
/// Runs replicas that take, hold and release seats in a faulty database. After the faults, the group must recover, and then be deployed
/// several times without a wait and without growing tables.
/// </summary>
/// <remarks>
/// Unlike <see cref="Joint.JointRun"/>, it has only a stand-in for Paxos. That makes it fast enough for races that take hundreds of seeds,
/// and for tables of hundreds of rows. It also has the faults that void the guarantees of Paxos or of reads: stopped clocks, damaged
/// journals, and a restore while replicas come and go.
/// </remarks>
internal sealed class SeatsRun
{
    public const string Recovers = "after faults, each replica gets a seat, and any number of them has a quorum";
    public const string NoWait = "nobody waits for a takeover after graceful stops";
    public const string Bounded = "the table of seats does not grow with deployments, and an idle group does not change it";

    private const long Second = Schedule.Second;

    private readonly ReplicaSet _replicas;
    private readonly ReplicaFaults _faults;
    private readonly SeatedNodes _group;
    private readonly Restores _restores;

    public SeatsRun(RunRequest request, SeatCores cores)
    {
        var random = new Prng(request.Seed, RandomStream.Plan);
        var plan = SeatsPlan.Draw(random);
        var load = new StandInLoad(WriteInterval: random.Pick([1, 4, 20]) * Second, TransactionRate: random.Pick([0, 30_000, 300_000]));
        _replicas = new ReplicaSet(request.NewWorld(request.Changes.Apply(plan.Faults)), plan, cores, () => _group!.Membership,
            (replicas, name) => new StandInProcess(replicas, name, _group!, load));
        (_faults, _group) = (new ReplicaFaults(_replicas), new SeatedNodes(_replicas));
        _restores = new Restores(_replicas, _group, _faults);
    }

    private World World => _replicas.World;

    private SimulatedDatabase Database => _replicas.Database;

    private SeatsChecker Checker => _replicas.Checker;

    private List<SeatProcess> Processes => _replicas.Processes;

    private Prng Random => _faults.Random;

    private long Wait => _replicas.Plan.Wait;

    private bool IsServing => _group.HasQuorum && !_group.Membership.IsChanging && Processes.Count == _replicas.Wanted
        && !Processes.Exists(process => process.Borrowed.Any())
        && Processes.TrueForAll(process => process.IsActive && _group.Membership.Find(process.Holder.Seat!.Id) is not null);

    public RunResult Run(ulong seed) => RunResult.Of(seed, World, [_replicas.Describe()], Play, () => _group.Membership.Configuration);

    private void Play()
    {
        _replicas.Begin(Tick);
        _faults.Begin();
        _faults.Repeat(Fault.FlippedBit, _group.Damage);
        _faults.Repeat(Fault.RevertedDisk, _restores.Restore);
        World.PassUntil(World.Plan.FaultyTime);
        while (_restores.IsRestoring)
            World.Pass(Second);
        _faults.End();
        _replicas.Wanted = Math.Max(_replicas.Wanted, 1);
        World.Pass(_replicas.Plan.LongestFault);
        if (!Recover())
            return;

        // The first further replicas may get removed seats, and restart after handing over their transactions.
        _replicas.Wanted = SeatsPlan.MostReplicas;
        if (Recover() && DeployCalmly())
            LoseRows();

        bool Recover() => Demand(Recovers, 3 * Wait + 30 * Second,
            () => IsServing && (_replicas.Wanted < SeatedNodes.Voters || _group.Membership.Voters.All(IsHeld)));

        bool IsHeld(Core.NodeId voter) => Processes.Exists(process => process.Holder.Seat!.Id == voter);
    }

    private void Tick()
    {
        _group.Tick();
        _restores.Tick();
    }

    /// <summary>The successors of all replicas then read what was written again.</summary>
    private void LoseRows()
    {
        var (losses, earlier) = (new RowLosses(_replicas, Random), Database.Content);
        World.Pass(Random.Between(1, Wait));
        if (Random.Percent(30) && !Scale(4))
            return;
        if (Random.Percent(50))
            losses.GoBackTo(earlier);
        else
            losses.Delete();

        // A row may count whose confirmation was just on its way.
        World.Pass(Second);
        if (!Demand(RowLosses.Repairs, losses.Patience, () => losses.IsRepaired) || !Scale(0) || !Scale(3))
            return;
        if (Random.Percent(20))
        {
            LoseRowsAfterOutage();
            return;
        }

        if (Random.Percent(20))
        {
            losses.LoadForeignRows();
            Demand(RowLosses.GivesWay, 2 * Wait, () => Processes.Count == 0);
            return;
        }

        if (!Scale(0))
            return;
        losses.DeleteTable();
        _replicas.Wanted = 1;
        World.Pass(Second);
        var process = Processes[0];
        Demand(RowLosses.NoFounding, 2 * Wait, () => process is { IsUp: false, Holder.Seat: null });
    }

    /// <summary>The holds end before the database returns, and it lacks the last rows of one seat.</summary>
    private void LoseRowsAfterOutage()
    {
        var (row, earlier) = (Processes[0].Journal.Rows.LastRows.First(), Checker.Table.Loss);
        var stream = Database.Content[row.Stream];
        _replicas.IsSuspended = true;
        Database.Restore(Database.Content.With(row.Stream, stream.KeepNewest(rows: 0, deletesSnapshots: false)));
        Database.TakeAway(Wait + Second);
        Checker.Lose();
        Checker.MayLoseVotes = true;
        Demand(RowLosses.Reports, 2 * Wait + 10 * Second, () => Checker.Table.Loss != earlier);
    }

    private bool DeployCalmly()
    {
        var (first, seats) = (Checker.Table.Number, Checker.Table.Seats.Length);
        while (Checker.Table.Number < first + 2 * SeatView.KeptRows)
        {
            // The oldest replicas stop first, so the last step is a blue/green deployment.
            int[] steps = [Random.Pick([0, 1, 2, 3]), Random.Pick([1, 3]), 3, SeatsPlan.MostReplicas, 3];
            if (!Array.TrueForAll(steps, Scale))
                return false;
        }

        if (Checker.Table.Seats.Length > seats)
            World.Violate(Bounded, $"there are {Checker.Table.Seats.Length} seats, and there were {seats} before the deployments");
        if (Database.Content[SeatTable.Stream].Rows.Count is > 2 * SeatView.KeptRows and var rows)
            World.Violate(Bounded, $"the table of seats has {rows} rows");

        // The challenges of crashed holders run out first.
        World.Pass(Wait + 5 * Second);
        var idle = Checker.Table.Number;
        World.Pass(Wait);
        if (Checker.Table.Number != idle)
            World.Violate(Bounded, "an idle group has changed the table of seats");
        return true;
    }

    private bool Scale(int replicas)
    {
        _replicas.Wanted = replicas;
        World.Trace.Note("all", $"are scaled to {replicas} replicas");
        return Demand(NoWait, 11 * Second, () => replicas == 0 ? Processes.Count == 0 : IsServing);
    }

    /// <returns>False if the rule is broken, but not checked.</returns>
    private bool Demand(string rule, long within, Func<bool> condition)
    {
        for (var end = World.Schedule.Now + within; !condition(); World.Pass(Second / 4))
        {
            if (World.Schedule.Now < end)
                continue;
            World.Violate(rule, $"{string.Join(", ", Processes)}; {_group.Membership}");
            return false;
        }

        return true;
    }
}
