using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>
/// Runs the replicas of a deployment that take, hold and release seats in a faulty database. After the faults, the group must recover, and
/// then be deployed several times without a wait and without growing tables.
/// </summary>
internal sealed class SeatsRun
{
    public const string Recovers = "after faults, each replica gets a seat, and the voters' seats get holders";
    public const string NoWait = "nobody waits for a takeover after graceful stops";
    public const string Bounded = "the table of seats does not grow with deployments, and an idle group does not change it";

    private const long Second = Schedule.Second;
    private const int MostReplicas = 6;

    private readonly Prng _random;
    private readonly List<long> _crashed = [];
    private readonly List<Dump> _dumps = [];
    private int _replicas;
    private bool _isRestoring;

    public SeatsRun(RunRequest request, SeatCores cores)
    {
        var plan = new Prng(request.Seed, RandomStream.Plan);
        Wait = plan.Pick([12, 16, 30]) * Second;
        WriteInterval = plan.Pick([1, 4, 20]) * Second;
        TransactionRate = plan.Pick([0, 30_000, 300_000]);
        _replicas = (int)plan.Between(1, MostReplicas);
        World = new World(request, request.Changes.Apply(DrawFaults(plan)));
        _random = new Prng(request.RandomSeed, RandomStream.Faults);
        Settings = new SeatSettings(TimeSpan.FromMicroseconds(Wait), World.Plan.Drift / 1e6)
        {
            TransactionStreams = [SeatProcess.TransactionStream],
        };
        (Cores, Database, Checker, Group) = (cores, new SimulatedDatabase(World, 2 * Wait), new SeatsChecker(this), new SeatedNodes(this));
        Database.Changed += Checker.Changed;
    }

    private sealed record Dump(DatabaseContent Content, SeatHistory Seats, GroupHistory Group);

    public World World { get; }

    public SeatCores Cores { get; }

    public SeatSettings Settings { get; }

    public SimulatedDatabase Database { get; }

    public SeatsChecker Checker { get; }

    public SeatedNodes Group { get; }

    /// <summary>The running processes, and those that have only just exited.</summary>
    public List<SeatProcess> Processes { get; } = [];

    /// <summary>The names of all processes of the run.</summary>
    public Dictionary<long, string> Names { get; } = [];

    /// <summary>The <c>takeover-wait</c>.</summary>
    public long Wait { get; }

    /// <summary>The longest time between two writes of a node.</summary>
    public long WriteInterval { get; }

    /// <summary>How many of a million writes include a transaction.</summary>
    public long TransactionRate { get; }

    private List<SeatProcess> Staying => Processes.FindAll(process => process is { IsUp: true, StoppingSince: null });

    private bool IsServing => Group.HasQuorum && !Group.Membership.IsChanging && Processes.Count == _replicas
        && Processes.TrueForAll(process => process.IsActive && Group.Membership.Find(process.Holder.Seat!.Id) is not null);

    public RunResult Run(ulong seed) => RunResult.Of(seed, World,
        [$"takeover-wait is {Wait / Second} s; faults for {World.Plan.FaultyTime / Second} s: {World.Plan.Rates}"], Play,
        () => Group.Membership.Configuration);

    private FaultPlan DrawFaults(Prng plan)
    {
        (Fault Fault, int Share, long Mildest, long Hardest)[] rows =
        [
            (Fault.Loss, 50, 1_000, 100_000), (Fault.FailedWrite, 60, 1_000, 100_000), (Fault.HungWrite, 70, 1_000, 100_000),
            (Fault.Doubling, 50, 1_000, 300_000), (Fault.SlowWrite, 60, 1_000, 30_000), (Fault.ExcessiveDrift, 25, 500_000, 500_000),
            (Fault.Split, 40, 10 * Wait, 3 * Wait), (Fault.Isolation, 60, 5 * Wait, Wait), (Fault.NodePause, 60, 5 * Wait, Wait),
            (Fault.NodeCrash, 60, 5 * Wait, Wait / 2), (Fault.CrashOfAll, 30, 10 * Wait, 3 * Wait), (Fault.Leave, 80, 3 * Wait, 4 * Second),
            (Fault.RevertedDisk, 30, 15 * Wait, 5 * Wait), (Fault.FlippedBit, 25, 5 * Wait, Wait),
        ];
        var rates = FaultRates.None;
        foreach (var (fault, _, mildest, hardest) in rows.Where(row => plan.Percent(row.Share)))
            rates = rates.With(fault, plan.Between(Math.Min(mildest, hardest), Math.Max(mildest, hardest)));
        return new FaultPlan
        {
            Rates = rates,
            Drift = plan.Pick([10_000, 50_000]),
            DelayMax = plan.Pick([3, 10, 50]) * Schedule.Millisecond,
            FaultyTime = plan.Between(8, 20) * Wait,
        };
    }

    private void Play()
    {
        Tick();
        Repeat(Fault.Split, () => TakeDatabaseAway(Fault.Split, from: null));
        Repeat(Fault.Isolation, process => TakeDatabaseAway(Fault.Isolation, process.Name));
        Repeat(Fault.NodePause, Pause);
        Repeat(Fault.NodeCrash, Crash);
        Repeat(Fault.CrashOfAll, () => Processes.ForEach(Crash));
        Repeat(Fault.Leave, Deploy);
        Repeat(Fault.FlippedBit, Group.Damage);
        Repeat(Fault.RevertedDisk, Restore);
        World.PassUntil(World.Plan.FaultyTime);
        while (_isRestoring)
            World.Pass(Second);
        World.Faults.IsOver = true;
        Database.Heal();
        _replicas = Math.Max(_replicas, SeatedNodes.Voters);

        // A slow statement or a pause may still last for two waits.
        World.Pass(2 * Wait);
        if (!Recover())
            return;

        // The first further replicas may get removed seats, and restart after handing over their transactions.
        _replicas = MostReplicas;
        if (Recover())
            DeployCalmly();

        bool Recover() => Demand(Recovers, 3 * Wait + 30 * Second, () => IsServing && Group.Membership.Voters.All(IsHeld));

        bool IsHeld(Core.NodeId voter) => Processes.Exists(process => process.Holder.Seat!.Id == voter);
    }

    /// <summary>The orchestrator keeps the number of replicas, and the nodes report to their holders.</summary>
    private void Tick()
    {
        Processes.RemoveAll(process => !process.IsUp);
        foreach (var surplus in Staying.SkipLast(_replicas))
            surplus.Stop();
        for (var missing = _isRestoring && Checker.RestoredAt is null ? 0 : _replicas - Staying.Count; missing > 0; missing--)
            Start();
        Group.Tick();
        if (_random.Percent(3) && !_isRestoring)
            _dumps.Add(new Dump(Database.Content, Checker.History, Group.History));
        World.Schedule.After(_random.Between(Second / 4, Second / 2), Tick);
    }

    /// <summary>A restarted container finds the lock file of its predecessor.</summary>
    private void Start()
    {
        var process = new SeatProcess(this, $"p{Names.Count + 1}", _crashed.TakeLast(_random.Percent(25) ? 1 : 0).ToHashSet());
        Names.Add(process.Id, process.Name);
        Processes.Add(process);
    }

    private void Repeat(Fault fault, Action<SeatProcess> strike) => Repeat(fault, () =>
    {
        if (Processes.Count > 0)
            strike(_random.Pick(Processes));
    });

    private void Repeat(Fault fault, Action strike)
    {
        if (World.Plan.Rates[fault] == 0)
            return;
        World.Schedule.After(_random.Between(1, 2 * World.Plan.Rates[fault]), () =>
        {
            if (World.Schedule.Now >= World.Plan.FaultyTime)
                return;
            strike();
            Repeat(fault, strike);
        });
    }

    /// <summary>Often about one wait, where a hold and a takeover come closest.</summary>
    private long DrawLength() => _random.Percent(40) ? _random.Between(Wait * 9 / 10, Wait * 3 / 2) : _random.Between(1, 2 * Wait);

    private void TakeDatabaseAway(Fault fault, string? from)
    {
        var length = DrawLength();
        World.Faults.Note(fault, from ?? "all", $"loses the database for {length / Schedule.Millisecond} ms");
        Database.TakeAway(length, from);
    }

    private void Pause(SeatProcess process)
    {
        var (length, stopsClock) = (DrawLength(), _random.Chance(World.Plan.Rates[Fault.ExcessiveDrift]));
        var fault = stopsClock ? Fault.ExcessiveDrift : Fault.NodePause;
        World.Faults.Note(fault, process.Name, $"pauses for {length / Schedule.Millisecond} ms");
        process.Pause(length, stopsClock);

        // The orchestrator may give up on it, and start another.
        if (_random.Percent(50))
            process.Stop();
    }

    private void Crash(SeatProcess process)
    {
        if (process.Holder.Phase == SeatPhase.Waiting)
            World.Probes.Hit(SeatsProbe.WaitingProcessWasKilled);
        World.Faults.Note(Fault.NodeCrash, process.Name, "is killed");
        process.Exit("exits");
        _crashed.Add(process.Id);
    }

    /// <summary>Scales the deployment, or replaces some or all replicas.</summary>
    private void Deploy()
    {
        if (_random.Percent(40))
            _replicas = (int)_random.Between(0, MostReplicas);
        else
            Staying.Take((int)_random.Between(1, MostReplicas)).ToList().ForEach(process => process.Stop());
        World.Faults.Note(Fault.Leave, "all", $"are deployed as {_replicas} replicas");
    }

    /// <summary>The operator may forget to stop the replicas first. That is noticed later, and the restore is repeated properly.</summary>
    private void Restore()
    {
        if (_isRestoring || _dumps.Count == 0)
            return;
        var kept = (int)_random.Between(Math.Max(1, _dumps.Count - 2), _dumps.Count);
        _dumps.RemoveRange(kept, _dumps.Count - kept);
        _isRestoring = true;
        var isCareless = _random.Percent(60);
        if (isCareless)
            Load(restoredAt: World.Schedule.Now);
        World.Schedule.After(isCareless ? _random.Between(Wait, 3 * Wait) : 0, () =>
        {
            Processes.ForEach(process => process.Exit("is stopped for the restore"));
            Load(restoredAt: null);
            World.Schedule.After(Second, () => _isRestoring = false);
        });

        void Load(long? restoredAt)
        {
            World.Faults.Note(Fault.RevertedDisk, "database", "is restored");
            Database.Restore(_dumps[^1].Content);
            Database.TakeAway(_random.Between(2 * Second, Wait));
            (Checker.History, Checker.RestoredAt, Group.History) = (_dumps[^1].Seats, restoredAt, _dumps[^1].Group);
        }
    }

    private void DeployCalmly()
    {
        var (first, seats) = (Checker.Table.Number, Checker.Table.Seats.Length);
        while (Checker.Table.Number < first + 2 * SeatView.KeptRows)
        {
            // The oldest replicas stop first, so the last step is a blue/green deployment.
            int[] steps = [_random.Pick([0, 1, 2, 3]), _random.Pick([1, 3]), 3, MostReplicas, 3];
            if (!Array.TrueForAll(steps, Scale))
                return;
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
    }

    private bool Scale(int replicas)
    {
        _replicas = replicas;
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
            var waits = Processes.Select(process => $"{process.Name} {process.Holder.Phase} {process.Holder.Seat?.Name}");
            World.Violate(rule, $"{string.Join(", ", waits)}; {Group.Membership}");
            return false;
        }

        return true;
    }
}
