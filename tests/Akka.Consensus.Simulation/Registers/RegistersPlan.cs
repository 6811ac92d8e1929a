using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>The randomly drawn parameters of one register run. Times are in microseconds.</summary>
internal sealed record RegistersPlan
{
    private const long Ms = Schedule.Millisecond;

    public required FaultPlan Faults { get; init; }

    /// <summary>The voters, and what makes a quorum: a majority, in some runs quorums of different sizes in the two phases.</summary>
    public required Quorum Quorum { get; init; }

    public required int Clients { get; init; }

    public required RegisterLimits Limits { get; init; }

    /// <summary>The maximum time before clients move on to the next register.</summary>
    public required long TurnMax { get; init; }

    /// <summary>The longest pause between two requests of one client.</summary>
    public required long ThinkMax { get; init; }

    /// <summary>The percentage of requests that are reads.</summary>
    public required int Reads { get; init; }

    /// <summary>
    /// Draws a plan. In some runs roles crash far more often than usual: a register is decided within a few messages, so what matters is
    /// the state that a role loses between two of them.
    /// </summary>
    public static RegistersPlan Draw(Prng random)
    {
        var nodes = random.Pick([3, 3, 3, 3, 4, 5, 5, 6, 7]);
        var members = Enumerable.Range(1, nodes).Select(i => new NodeId($"n{i}")).ToList();
        var faults = FaultPlan.Draw(random);
        var phase2 = random.Percent(75) ? nodes / 2 + 1 : (int)random.Between(1, nodes);
        var plan = new RegistersPlan
        {
            Faults = random.Percent(25) ? faults with { Rates = faults.Rates.With(Fault.RoleCrash, random.Between(30, 200) * Ms) } : faults,
            Quorum = new Quorum(members, phase2 == nodes / 2 + 1 ? phase2 : nodes + 1 - phase2, phase2),
            Clients = (int)random.Between(2, 6),
            Limits = new RegisterLimits
            {
                Registers = random.Percent(20) ? (int)random.Between(1, 20) : RegisterLimits.Standard.Registers,
                Bytes = random.Percent(20) ? random.Between(100, 2000) : RegisterLimits.Standard.Bytes,
                Waiting = random.Percent(20) ? (int)random.Between(1, 4) : RegisterLimits.Standard.Waiting,
                BatchSize = random.Percent(30) ? (int)random.Between(1, 3) : RegisterLimits.Standard.BatchSize,
                Attempts = (int)random.Between(1, 4),
                RetryInterval = TimeSpan.FromMilliseconds(random.Pick([100, 300, 300, 1000])),
                MinBackoff = TimeSpan.FromMilliseconds(random.Pick([1, 10, 50, 50])),
            },
            TurnMax = random.Pick([20 * Ms, 100 * Ms, 500 * Ms, 2000 * Ms]),
            ThinkMax = random.Pick([5 * Ms, 20 * Ms, 100 * Ms, 400 * Ms]),
            Reads = random.Pick([10, 30, 70]),
        };
        return random.Percent(30)
            ? plan with { Limits = plan.Limits with { Patience = TimeSpan.FromMilliseconds(random.Between(500, 2000)) } } : plan;
    }

    /// <summary>Describes the plan in a few lines.</summary>
    public IEnumerable<string> Describe() =>
    [
        .. Faults.Describe(),
        $"{Quorum.Members.Length} nodes, quorums of {Quorum.Phase1} and {Quorum.Phase2}, {Clients} clients",
        $"clients pause for up to {ThinkMax / Ms} ms, and turn to another register after up to {TurnMax / Ms} ms; {Reads} % of what they "
            + "ask is to read",
        Limits.ToString(),
    ];
}
