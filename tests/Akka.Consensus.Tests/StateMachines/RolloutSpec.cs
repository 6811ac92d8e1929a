using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>A release that adds a state machine, or a version of one, reaches the voters one by one. In virtual time.</summary>
public sealed class RolloutSpec
{
    private const string Name = "counter";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Fact]
    public void A_state_machine_should_be_an_outage_from_the_first_voter_that_has_it_until_it_works() => Run(async (sim, deploy) =>
    {
        var machines = sim.Process("caller").StateMachines;
        await Assert.ThrowsAsync<StateMachineException>(() => machines.ApplyAsync(Name, Counter.Write(1)));

        await deploy(Followers(sim)[0], version: 1);

        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => machines.ApplyAsync(Name, Counter.Write(1)));
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => machines.QueryAsync(Name, default));
        var waiting = machines.ApplyAsync(Name, Counter.Write(5), Long);
        foreach (var node in sim.Voters.Nodes)
            await deploy(node, version: 1);
        Assert.Equal(5, Counter.Read(await waiting));
    });

    [Fact]
    public void A_version_should_be_an_outage_from_the_first_voter_that_has_it() => Run(async (sim, deploy) =>
    {
        var machines = sim.Process("caller").StateMachines.WithVersion(2);
        foreach (var node in sim.Voters.Nodes)
            await deploy(node, version: 1);
        await Assert.ThrowsAsync<StateMachineException>(() => machines.ApplyAsync(Name, Counter.Write(1)));

        await deploy(Followers(sim)[0], version: 2);

        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => machines.ApplyAsync(Name, Counter.Write(1)));
    });

    [Fact]
    public void Only_a_state_machine_that_no_member_runs_should_be_advised_to_retire() => Run(async (sim, deploy) =>
    {
        var process = sim.Process("caller");
        foreach (var node in sim.Voters.Nodes)
            await deploy(node, version: 1);
        await process.StateMachines.ApplyAsync(Name, Counter.Write(1), Long);
        var last = sim.Voters.Leader!;

        foreach (var node in Followers(sim))
            await deploy(node, version: 0);
        Assert.Equal([false, false], await FindAdviceAsync());

        last.Crash();
        await sim.AdvanceAsync(Long);
        Assert.Equal([false, false], await FindAdviceAsync());

        await deploy(last, version: 0);
        Assert.Equal([true, true, true], await FindAdviceAsync());

        async Task<IEnumerable<bool>> FindAdviceAsync() => (await process.Locks.GetStatusAsync(Long)).StateMachines
            .Select(m => m.Problem).OfType<string>().Select(problem => problem.Contains("retire", StringComparison.Ordinal));
    });

    [Fact]
    public void The_advice_of_an_older_node_should_not_be_passed_on()
    {
        var report = new MachineReport(new NodeId("a"), Name, StateMachineCondition.Missing)
        {
            Problem = "Register it. To delete its data instead, run `akka-consensus state-machines retire counter`.",
        };
        var supervisor = new MachineSupervisor(report.Node, new GroupSettings(), locale: "");

        supervisor.Receive(default, report.Node, new MachineReports([report]), new Effects());

        Assert.Equal("Register it.", Assert.Single(supervisor.Describe(default)).Problem);
    }

    private static List<Node> Followers(ConsensusSimulation sim) => [.. sim.Voters.Nodes.Where(node => node != sim.Voters.Leader)];

    private static void Run(Func<ConsensusSimulation, Deploy, Task> test)
    {
        var release = new Release();
        ConsensusSimulation.Run(new SimulationOptions { Parts = release }, sim =>
        {
            release.Code = [];
            return test(sim, async (node, version) =>
            {
                release.Code = version == 0 ? [] : [new(Name, Name, () => new MachineAdapter(new Counter(), null)) { Version = version }];
                if (node.IsUp)
                    node.Crash();
                node.Start();
                await sim.AdvanceAsync(TimeSpan.FromSeconds(10));
                release.Code = [];
            });
        });
    }

    /// <summary>Restarts a voter with a version of the state machine, or with 0 for none.</summary>
    private delegate Task Deploy(Node node, int version);

    /// <summary>Gives its code to the voter that starts next.</summary>
    private sealed class Release : VoterParts
    {
        public IReadOnlyList<RegisteredStateMachine> Code { get; set; } = [];

        public override StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines) =>
            base.NewMachines(locks, machines with { Registered = Code });

        public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
            IReadOnlyList<ILeaderWatch> machines)
        {
            var supervisor = machines.OfType<MachineSupervisor>().Single();
            supervisor.Registered = Code;
            return base.NewLeaderRole(self, quorum, settings, proposer, [new StateMachineInstaller(Code), supervisor]);
        }
    }
}
