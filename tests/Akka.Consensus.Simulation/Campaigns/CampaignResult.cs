using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Campaigns;

/// <summary>The result of many runs. Everything except the wall-clock times is determined by the seeds.</summary>
internal sealed class CampaignResult(Subject subject)
{
    /// <summary>A campaign must inject at least one fault per this many steps.</summary>
    public const int StepsForAFault = 30;

    private readonly List<RunResult> _failures = [];

    /// <summary>The number of seeds that were run.</summary>
    public long Seeds { get; private set; }

    /// <summary>The total number of steps.</summary>
    public long Steps { get; private set; }

    /// <summary>How much work was done.</summary>
    public long Done { get; private set; }

    /// <summary>How much virtual time passed.</summary>
    public TimeSpan Time { get; private set; }

    /// <summary>The injected faults.</summary>
    public FaultCounts Faults { get; } = new();

    /// <summary>The probe hits.</summary>
    public Probes Probes { get; } = new();

    /// <summary>The number of seeds in which each <see cref="Excuse"/> was used.</summary>
    public Probes ExcusedSeeds { get; } = new();

    /// <summary>The probes that no run has hit.</summary>
    public IEnumerable<Enum> Missed => subject.Probes.Where(p => Probes[p] == 0);

    /// <summary>The runs with a violation, in seed order.</summary>
    public IReadOnlyList<RunResult> Failures => _failures;

    /// <summary>The wall-clock duration.</summary>
    public TimeSpan Took { get; set; }

    /// <summary>The slowest run and its duration; null before the first run.</summary>
    public (RunResult Run, TimeSpan Took)? Slowest { get; private set; }

    /// <summary>Whether too few faults were injected for a meaningful result.</summary>
    public bool HasTooFewFaults => Faults.Total * StepsForAFault < Steps;

    /// <summary>Whether there was no violation, enough faults were injected, and every probe was hit.</summary>
    public bool IsFine => Failures.Count == 0 && !HasTooFewFaults && !Missed.Any();

    public void Add(RunResult run, TimeSpan took)
    {
        Seeds++;
        Steps += run.Steps;
        Done += run.Done;
        Time += TimeSpan.FromMicroseconds(run.Time);
        Faults.Add(run.Faults);
        Probes.Add(run.Probes);
        foreach (var excuse in Probes.Of<Excuse>().Where(e => run.Probes[e] > 0))
            ExcusedSeeds.Hit(excuse);
        if (run.Failure is not null)
            _failures.Add(run);
        if (Slowest is not { } slowest || took > slowest.Took)
            Slowest = (run, took);
    }
}
