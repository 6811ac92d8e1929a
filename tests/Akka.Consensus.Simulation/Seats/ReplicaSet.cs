using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>The replicas of an application, their database, and the orchestrator that keeps their number.</summary>
internal sealed class ReplicaSet
{
    private readonly Func<ReplicaSet, string, SeatProcess> _create;
    private long _lastCrashed;

    /// <param name="world">The world.</param>
    /// <param name="plan">The plan.</param>
    /// <param name="cores">The cores of the seats.</param>
    /// <param name="membership">The group's latest membership.</param>
    /// <param name="create">Creates a process with a name.</param>
    public ReplicaSet(World world, SeatsPlan plan, SeatCores cores, Func<Membership> membership,
        Func<ReplicaSet, string, SeatProcess> create)
    {
        (World, Plan, Cores, Wanted, _create) = (world, plan, cores, plan.Replicas, create);
        Settings = new SeatSettings(TimeSpan.FromMicroseconds(plan.Wait), world.Plan.Drift / 1e6)
        {
            LogStream = SeatProcess.LogStream,
            TransactionStreams = SeatProcess.TransactionStreams,
            Commits = new CommitTimes { UpdateTimeout = TimeSpan.FromMicroseconds(SimulatedDatabase.Timeout) },
        };
        Database = new SimulatedDatabase(world, 2 * plan.Wait, world.Plan.Rates[Fault.LostStandby] > 0 && world.Random.Percent(40),
            cores);
        (Checker, Histories) = (new SeatsChecker(this, membership), new HistoryChecker(this));
        Database.Servers.Changed += Checker.Changed;
    }

    /// <summary>Raised when a replica has borrowed a seat.</summary>
    public event Action<SeatProcess>? Borrowed;

    public World World { get; }

    public SeatsPlan Plan { get; }

    public SeatCores Cores { get; }

    public SeatSettings Settings { get; }

    public SimulatedDatabase Database { get; }

    public SeatsChecker Checker { get; }

    public HistoryChecker Histories { get; }

    /// <summary>The running processes, and those that have only just exited.</summary>
    public List<SeatProcess> Processes { get; } = [];

    /// <summary>The processes of the present database, and the seats that they have borrowed.</summary>
    public IEnumerable<SeatProcess> Holders =>
        Processes.Where(process => !process.IsOutsider).SelectMany(process => process.Borrowed.Prepend(process));

    /// <summary>All processes of the run, by their ids.</summary>
    public Dictionary<long, SeatProcess> All { get; } = [];

    public string NextName => $"p{All.Count + 1}";

    /// <summary>The number of replicas that the orchestrator keeps.</summary>
    public int Wanted { get; set; }

    /// <summary>The processes whose exit is proven to each new one.</summary>
    public List<long> Proofs { get; } = [];

    /// <summary>While this is set, no process is started.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>The processes that count as replicas, the oldest first.</summary>
    public List<SeatProcess> Staying => Processes.FindAll(process => process is { IsUp: true, IsDismissed: false });

    public string Describe() =>
        $"takeover-wait is {Plan.Wait / Schedule.Second} s; faults for {World.Plan.FaultyTime / Schedule.Second} s: {World.Plan.Rates}";

    /// <summary>Starts the orchestrator.</summary>
    /// <param name="ticked">Called after each of its turns.</param>
    public void Begin(Action? ticked = null)
    {
        Processes.RemoveAll(process => !process.IsUp);
        foreach (var surplus in Staying.SkipLast(Wanted))
            surplus.Stop();
        for (var missing = IsSuspended ? 0 : Wanted - Staying.Count; missing > 0; missing--)
            Start();
        ticked?.Invoke();
        World.Schedule.After(World.Random.Between(Schedule.Second / 4, Schedule.Second / 2), () => Begin(ticked));
    }

    public void Crash(SeatProcess process)
    {
        if (process.Holder.Phase == SeatPhase.Waiting)
            World.Probes.Hit(SeatsProbe.WaitingProcessWasKilled);
        if (process.Borrowed.Any())
            World.Probes.Hit(SeatsProbe.BorrowerWasKilled);
        World.Faults.Note(Fault.NodeCrash, process.Name, "is killed");
        process.Exit("exits");
        _lastCrashed = process.Id;
    }

    public void Borrows(SeatProcess process, Loan loan)
    {
        var isVoter = process.Holder.View.Table.Voters.Contains(loan.Seat.Id);
        World.Probes.Hit(isVoter ? SeatsProbe.VotersSeatWasBorrowed : SeatsProbe.FormerVotersSeatWasBorrowed);
        Borrowed?.Invoke(process);
    }

    private void Start()
    {
        var process = _create(this, NextName);
        All.Add(process.Id, process);
        Processes.Add(process);

        // A restarted container finds the lock file of its predecessor.
        process.Start(proofs: Proofs.Concat(_lastCrashed != 0 && World.Random.Percent(25) ? [_lastCrashed] : []));
    }
}
