using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>What is wrong with the application's state machines in a run.</summary>
internal enum Trouble
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Its calls take longer than its many callers wait between them.</summary>
    Slow,

    /// <summary>It reaches its limit, and takes long to save.</summary>
    Large,

    /// <summary>It cannot be saved.</summary>
    Unsavable,

    /// <summary>One node runs out of memory in every command.</summary>
    Fails,

    /// <summary>On one node no call returns.</summary>
    Hangs,

    /// <summary>Nodes start without it.</summary>
    Missing,

    /// <summary>All nodes start without it, for good. The operator retires it.</summary>
    Abandoned,

    /// <summary>Every node runs out of memory in <see cref="MapRequests.Poison"/>.</summary>
    PoisonFails,

    /// <summary>No node returns from <see cref="MapRequests.Poison"/>.</summary>
    PoisonHangs,

    /// <summary>One node computes otherwise.</summary>
    Differs,

    /// <summary>The nodes have the first version of the map, and get the second one by one.</summary>
    RollOut,

    /// <summary>One node goes back to the first version of the map.</summary>
    RollBack,

    /// <summary>Each process takes its own time for <see cref="MapRequests.Heavy"/>, or fails in it, or never returns from it.</summary>
    Uneven,

    /// <summary>Nodes move to hosts that lack the map's locale, and compute otherwise there.</summary>
    LacksLocale,
}

/// <summary>The randomly drawn parameters of the application's state machines in a run. Times are in microseconds.</summary>
/// <remarks>
/// The campaigns <c>run</c> and <c>hostile</c> have only troubles that need no operator. In <c>members</c>, an operator does what the
/// reports advise, and all copies must then be equal and serve. A1 and A6 to A8 apply only to calm runs.
/// </remarks>
/// <param name="Trouble">What goes wrong.</param>
/// <param name="IsEverywhere">Whether that concerns all nodes, or one.</param>
/// <param name="From">When it begins.</param>
/// <param name="Cost">How long a slow call takes.</param>
/// <param name="MachineBytes">See <see cref="GroupSettings.MachineBytes"/>.</param>
/// <param name="InlineSnapshotBytes">See <see cref="GroupSettings.InlineSnapshotBytes"/>.</param>
internal sealed record MachinePlan(Trouble Trouble, bool IsEverywhere, long From, long Cost, long MachineBytes, long InlineSnapshotBytes)
{
    /// <summary>By then a group without faults has a leader, format 3, and a lane for each state machine.</summary>
    public const long Settled = 3 * Schedule.Second;

    private const long Ms = Schedule.Millisecond;
    private const long SlowestCall = 40 * Ms;
    private const long KiB = 1024;

    /// <summary>The troubles that need no operator, and change no result.</summary>
    public static IReadOnlyList<Trouble> Passing { get; } =
        [Trouble.None, Trouble.None, Trouble.Slow, Trouble.Large, Trouble.Unsavable, Trouble.Fails, Trouble.Hangs];

    /// <summary>Whether the run has no other faults than the trouble and orderly hand-overs.</summary>
    public bool IsCalm { get; init; }

    /// <summary>Whether a calm run has a learner. In other runs the operators add learners.</summary>
    public bool HasLearner => IsCalm && Trouble is Trouble.Differs or Trouble.Uneven or Trouble.PoisonFails;

    /// <summary>How long a calm run lasts before the trouble is cured.</summary>
    public long CalmTime => Trouble switch { Trouble.Hangs => 18, Trouble.Uneven => 30, _ => 10 } * Schedule.Second;

    /// <summary>How many commands an application keeps open.</summary>
    public int Callers => Trouble == Trouble.Slow ? 48 : 3;

    public static MachinePlan Draw(Prng random, Trouble trouble) => new(trouble,
        IsEverywhere: trouble is Trouble.Large or Trouble.Abandoned or Trouble.RollOut or Trouble.Uneven
            || (trouble is Trouble.Slow or Trouble.Unsavable or Trouble.Missing or Trouble.LacksLocale && random.Percent(60)),
        From: random.Between(1, Settled), Cost: random.Pick([5 * Ms, SlowestCall]),
        MachineBytes: trouble == Trouble.Large ? 2 * KiB : random.Pick([8 * KiB, 64 * KiB, new GroupSettings().MachineBytes]),
        InlineSnapshotBytes: random.Pick([0, KiB, new GroupSettings().InlineSnapshotBytes]));

    /// <summary>The same plan for a run without other faults.</summary>
    public MachinePlan Calmly() => this with { IsCalm = true, From = Settled + From / 2 };

    /// <summary>The same trouble on every node, with the slowest calls.</summary>
    public MachinePlan AtItsWorst() => this with { IsEverywhere = true, Cost = SlowestCall };

    /// <summary>A group's settings with the limits of this plan.</summary>
    public GroupSettings Limit(GroupSettings group) =>
        group with { MachineBytes = MachineBytes, InlineSnapshotBytes = InlineSnapshotBytes };
}
