using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Members;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>The randomly drawn parameters of a <see cref="JointRun"/>.</summary>
/// <param name="Seats">The seats, and all faults.</param>
/// <param name="Voters">How many voters the group shall have.</param>
/// <param name="Group">The settings of the nodes.</param>
internal sealed record JointPlan(SeatsPlan Seats, int Voters, GroupSettings Group)
{
    private const long Second = Schedule.Second;

    private static readonly FaultRow[] NetworkFaults =
    [
        FaultTable.Rows[(int)Fault.Overtaking] with { Share = 100 },
        FaultTable.Rows[(int)Fault.Straggling],
        new(Fault.Clogging, Measure.Interval, 40, 20 * Second, 2 * Second),
        new(Fault.OneWay, Measure.Interval, 30, 20 * Second, 3 * Second),
        new(Fault.Partial, Measure.Interval, 30, 20 * Second, 3 * Second),
        new(Fault.ClientCut, Measure.Interval, 30, 20 * Second, 3 * Second),
    ];

    // Each of these stalls a journal for seconds.
    private static readonly Fault[] Stalls = [Fault.Loss, Fault.FailedWrite, Fault.HungWrite, Fault.SlowWrite];

    // Only SeatsRun has these.
    private static readonly Fault[] Excluded = [Fault.ExcessiveDrift, Fault.RevertedDisk, Fault.FlippedBit];

    /// <summary>The participants of each transaction.</summary>
    public static IReadOnlyList<string> Participants { get; } = ["a", "b"];

    /// <summary>Whether each replica competes for the lock, and keeps it for a long time, as for a singleton.</summary>
    public bool HasLease { get; private init; }

    public bool HasTransactions { get; private init; }

    /// <summary>Whether messages pass through the serializer. Rows always do.</summary>
    public bool Serializes { get; private init; }

    /// <summary>Whether the last replica is always killed during its change of voters. Otherwise few runs have that.</summary>
    public bool CrashesInChange { get; init; }

    /// <param name="request">The run.</param>
    /// <param name="isDuel">Whether there is a single replica, which is paused or cut off, and then meets its successor.</param>
    public static JointPlan Of(RunRequest request, bool isDuel)
    {
        var random = new Prng(request.Seed, RandomStream.Plan);
        var seats = SeatsPlan.Draw(random, random.Pick([8, 12]) * Second);

        // A vote takes several statements on several nodes. If every seed had the full rates, Paxos would rarely decide anything.
        var divisor = random.Pick([1, 5, 25, 25]);
        var rates = Stalls.Aggregate(seats.Faults.Rates, (all, fault) => all.With(fault, all[fault] / divisor));

        // A former holder does most harm as the only voter, because it needs no other node. Other faults would mostly hide that.
        var duels = FaultRates.None.With(Fault.Isolation, 3 * seats.Wait).With(Fault.NodePause, 3 * seats.Wait)
            .With(Fault.Doubling, 800_000).With(Fault.LaggingStandby, random.Pick([0, 2]) * seats.Wait)
            .With(Fault.LostStandby, random.Pick([0, 2]) * seats.Wait);
        var faults = request.Changes.Apply(seats.Faults with
        {
            Rates = SeatsPlan.Add(isDuel ? duels : rates, isDuel ? [] : NetworkFaults, random),
            Drift = random.Pick([10_000, 30_000]),
            DelayMax = random.Pick([3, 10, 20]) * Schedule.Millisecond,
            PartitionMax = random.Pick([1, 3, 10]) * Second,
            FaultyTime = random.Between(7, 12) * seats.Wait,
        });
        var group = new GroupSettings
        {
            HasSeats = true,
            MaxLearners = 2 * SeatsPlan.MostReplicas,
            OperatorSecret = new AcceptedSecret(MembersPlan.OperatorSecret),
            KeptEntries = random.Pick([2, 16, 8192]),
            SnapshotInterval = random.Pick([5, 20, 20_000]),
            TailEntries = random.Pick([0, 4, 30]),
            TrimInterval = random.Pick([1, 10]),
        };
        faults = faults with { Rates = Excluded.Aggregate(faults.Rates, (left, fault) => left.Without(fault)) };
        seats = seats with { Faults = faults, Replicas = isDuel ? 1 : seats.Replicas };
        return new JointPlan(seats, isDuel ? 1 : random.Pick([1, 3, 3, 3, 5]), group)
        {
            HasLease = random.Percent(isDuel ? 70 : 25),
            HasTransactions = random.Percent(30),
            Serializes = random.Percent(10),
        };
    }

    public IEnumerable<string> Describe() => [$"{Voters} voters, a lease: {HasLease}, transactions: {HasTransactions}", $"{Group}"];
}
