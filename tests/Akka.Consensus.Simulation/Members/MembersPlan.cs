using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>How a run ends, after its changes of members.</summary>
internal enum Ending
{
    /// <summary>The group keeps running.</summary>
    None,

    /// <summary>A backup is restored on another node.</summary>
    Restore,

    /// <summary>One voter is recovered as a new group.</summary>
    Recover,
}

/// <summary>The randomly drawn parameters of a run with membership changes.</summary>
/// <param name="Faults">The faults of the network, the disks and the processes.</param>
/// <param name="Founders">The number of initial voters; 0 if the nodes have names.</param>
/// <param name="LosesDisks">Whether disks are wiped, one at a time. Then the group keeps three voters or more.</param>
/// <param name="Group">The settings.</param>
/// <param name="PageSize">The votes in one page of a merge.</param>
/// <param name="Ending">How the run ends.</param>
internal sealed record MembersPlan(FaultPlan Faults, int Founders, bool LosesDisks, GroupSettings Group, int PageSize, Ending Ending)
{
    /// <summary>The number of nodes that may become members while faults are injected.</summary>
    public const int Nodes = 8;

    // Which disk losses a group tolerates depends on its voters, so MemberFaults injects them. Leases need bounded clock drift.
    private static readonly Fault[] Excluded =
        [Fault.WipedDisk, Fault.RevertedDisk, Fault.FlippedBit, Fault.RefusedSnapshot, Fault.LeftBroken, Fault.ExcessiveDrift];

    /// <summary>The operator secret, in the runs that have one.</summary>
    public static Core.ClientSecret OperatorSecret { get; } = Core.ClientSecret.Of("known to no replica");

    /// <summary>The map of the applications; null if they have none.</summary>
    public MachinePlan? Machines { get; init; }

    public static MembersPlan Of(RunRequest request)
    {
        var (random, changes) = (new Prng(request.Seed, RandomStream.Plan), request.Changes);
        var faults = FaultPlan.Draw(random);
        var rates = Excluded.Aggregate(faults.Rates, (left, fault) => left.Without(fault)).Scaled(random.Pick([60, 100, 150, 150]));
        var founders = random.Pick([1, 3, 3, 3, 3, 5]);
        var group = new GroupSettings
        {
            MaxBatchEntries = random.Pick([2, 8, 1024]),
            KeptEntries = random.Pick([2, 16, 8192]),
            SnapshotInterval = random.Pick([5, 20, 20_000]),
            TailEntries = random.Pick([0, 4, 30]),
            TrimInterval = random.Pick([1, 10]),
            AutoReplaceAfter = random.Percent(30) ? TimeSpan.FromSeconds(3) : null,
        };
        return new MembersPlan(changes.Apply(faults with { Rates = rates, FaultyTime = random.Between(6, 14) * Schedule.Second }), founders,
            founders >= 3 && random.Percent(50), group, random.Pick([2, 8, 1024]),
            random.Pick([Ending.None, Ending.None, Ending.None, Ending.Restore, Ending.Recover]));
    }

    /// <summary>Adds a map to every fourth seed, with each trouble in turn. Some of these runs have no other faults.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="calm">A trouble that the run must have, and no other fault; null for that of the seed.</param>
    public MembersPlan WithMap(ulong seed, Trouble? calm)
    {
        const int OneIn = 4;
        if (calm is null && seed % OneIn != 2)
            return this;
        var (random, troubles) = (new Prng(seed, RandomStream.Machines), Enum.GetValues<Trouble>());
        var machines = MachinePlan.Draw(random, calm ?? troubles[seed / OneIn % (ulong)troubles.Length]);
        var plan = this with { Machines = machines, Group = machines.Limit(Group) };

        // With other faults the map may still be in format 2 when its code goes, and then nobody can retire it.
        if (calm is null && machines.Trouble != Trouble.Abandoned && random.Percent(60))
            return plan;
        return plan with
        {
            Machines = (calm is Trouble.Slow or Trouble.Large or Trouble.Missing ? machines.AtItsWorst() : machines).Calmly(),
            Faults = FaultPlan.None with { FaultyTime = machines.CalmTime },
            Founders = 3,
            LosesDisks = false,
            Ending = Ending.None,
        };
    }

    /// <summary>The same plan for nodes with names. The bootstrap takes some seconds, so the map's trouble begins later.</summary>
    public MembersPlan WithNames() => this with
    {
        Founders = 0,
        Group = Group with { AutoReplaceAfter = null, MaxLearners = int.MaxValue },
        Machines = Machines is null ? null : Machines with { From = Machines.From + 11 * Schedule.Second },
    };

    public IEnumerable<string> Describe() =>
        [.. Faults.Describe(), $"{Founders} founders, disks are lost: {LosesDisks}, pages of {PageSize}, ending: {Ending}", $"{Group}",
            Machines?.ToString() ?? "no map"];
}
