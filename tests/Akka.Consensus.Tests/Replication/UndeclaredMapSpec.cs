using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Maps that no configuration names, in virtual time.</summary>
public sealed class UndeclaredMapSpec
{
    private const string Broken = "Broken:";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    [Fact]
    public void What_writes_nothing_should_see_an_empty_map_and_create_none() => ConsensusSimulation.Run(WriteNothingAsync);

    [Fact]
    public void A_retired_map_should_be_empty_and_its_successor_should_have_later_versions() => ConsensusSimulation.Run(RetireAsync);

    [Fact]
    public void A_first_write_should_be_an_outage_until_the_group_has_format_7()
    {
        var rollout = new Rollout();
        ConsensusSimulation.Run(new SimulationOptions { Parts = rollout }, sim => WriteInAnOldFormatAsync(sim, rollout));
    }

    [Theory]
    [InlineData(nameof(EveryCommandCreates))]
    [InlineData(nameof(VersionsAreReused))]
    [InlineData(nameof(FormatIsIgnored))]
    public void A_mutant_should_be_caught(string mutant)
    {
        var rollout = new FormatIsIgnored();
        (VoterParts Parts, Func<ConsensusSimulation, Task> Test) run = mutant switch
        {
            nameof(EveryCommandCreates) => (new EveryCommandCreates(), WriteNothingAsync),
            nameof(VersionsAreReused) => (new VersionsAreReused(), RetireAsync),
            _ => (rollout, sim => WriteInAnOldFormatAsync(sim, rollout)),
        };

        var caught = Record.Exception(() => ConsensusSimulation.Run(new SimulationOptions { Parts = run.Parts }, run.Test));

        Assert.Contains(Broken, $"{caught}", StringComparison.Ordinal);
    }

    [Fact]
    public void Watches_and_mirrors_that_began_before_the_first_write_should_see_every_write() => ConsensusSimulation.Explore(
        new SimulationOptions { Seeds = 20, Faults = SimulatedFaults.LeaderCrash | SimulatedFaults.QuorumLoss }, async sim =>
        {
            var (versions, mirrored, written) = (new List<long>(), -1, 0);
            var consistency = sim.Random.Next(2) == 0 ? Consistency.Eventual : Consistency.Linearizable;
            sim.Process("watcher").Run(async process =>
            {
                await foreach (var change in process.Map("m").WatchPrefixAsync("", consistency: consistency))
                    versions.Add(change.Kind == MapChangeKind.Missed ? -1 : change.Version);
            });
            Mirror(sim.Process("mirror"), all => mirrored = all.Count);
            await sim.UntilAsync("both have begun", () => versions.Count == 1 && mirrored == 0);

            foreach (var writer in (string[])["a", "b", "c"])
            {
                var delay = TimeSpan.FromMilliseconds(sim.Random.Next(5000));
                sim.Process(writer).Run(async process =>
                {
                    await Task.Delay(delay, process.Time);
                    await WriteOnceAsync(process, "m", writer);
                    written++;
                });
            }

            await sim.RunWithFaultsAsync(Settling);
            await sim.HealAndAwaitAsync("all writes are seen", () => written == 3 && mirrored == 3 && versions.Count >= 4);
            Assert.Equal([0, 1, 2, 3], versions);
        });

    [Fact]
    public void A_watch_of_a_map_that_does_not_exist_should_wait_at_the_voter() => ConsensusSimulation.Run(async sim =>
    {
        var answers = new AnswerCounter();
        Mirror(sim.Process("mirror"), _ => { });
        await sim.AdvanceAsync(Settling);
        sim.Voters.Group.Observers.Add(answers);

        await sim.AdvanceAsync(TimeSpan.FromMinutes(1));

        // A voter ends each wait after 5 s.
        Assert.InRange(answers.Count, 1, 13);
    });

    [Fact]
    public void Concurrent_writers_should_create_exactly_the_maps_that_fit_until_one_is_retired() => ConsensusSimulation.Explore(
        new SimulationOptions { Seeds = 3 }, async sim =>
        {
            var process = sim.Process("writer");
            var writes = Enumerable.Range(0, MapCatalog.MaxMaps + 6).ToDictionary(i => $"m{i}", i => WriteOnceAsync(process, $"m{i}", "k"));
            await sim.AdvanceAsync(TimeSpan.FromMilliseconds(sim.Random.Next(30)));
            sim.CrashLeader();
            await sim.HealAndAwaitAsync("all writes end", () => writes.Values.All(write => write.IsCompleted));
            await sim.AdvanceAsync(Settling);

            var created = writes.Keys.Where(name => writes[name].IsCompletedSuccessfully).Order(StringComparer.Ordinal).ToList();
            var refused = writes.Keys.Except(created).ToList();
            Assert.Equal(MapCatalog.MaxMaps, created.Count);
            Assert.All(sim.Voters.Nodes, node => Assert.Equal(created, MapsOf(sim, node)));
            foreach (var name in refused)
            {
                var failure = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => writes[name]);
                Assert.Matches($"'{name}'.*limit of 64 maps", failure.Message);
            }

            await RetireAsync(sim, created[0]);
            await WriteOnceAsync(process, refused[0], "k");
            await Assert.ThrowsAsync<ConsensusConfigurationException>(() => WriteOnceAsync(process, created[0], "k"));
        });

    [Fact]
    public void Maps_should_survive_in_the_snapshots_of_voters_that_declare_none() => ConsensusSimulation.Run(async sim =>
    {
        var process = sim.Process("writer");
        foreach (var name in (string[])["first", "successor", "retired"])
            await WriteOnceAsync(process, name, "old");
        await RetireAsync(sim, "successor");
        var version = await process.Map("successor").PutAsync("new", default, Long);

        // A retirement makes every voter take a snapshot.
        await RetireAsync(sim, "retired");
        foreach (var node in sim.Voters.Nodes)
        {
            node.Crash();
            node.Start();
        }

        Assert.Equal(1, (await process.Map("first").GetAsync("old", timeout: Long)).Version);
        Assert.Equal(version, Assert.Single((await process.Map("successor").ListAsync(timeout: Long)).Entries).Version);
        Assert.True(await process.Map("retired").PutAsync("new", default, Long) > version);
    });

    private static async Task WriteNothingAsync(ConsensusSimulation sim)
    {
        var map = sim.Process("reader").Map("m");

        Assert.Equal(0, (await map.GetAsync("a")).Version);
        Assert.Equal(0, (await map.GetAsync("a", Consistency.Eventual)).Version);
        Assert.Empty((await map.ListAsync()).Entries);
        Assert.False(await map.RemoveAsync("a"));
        Assert.True((await map.TransactAsync([new("a", 0)], [])).IsWritten);
        Assert.Equal(new WriteResult(IsWritten: false, Version: 0, "a"), await map.CompareAndSetAsync("a", default, expected: 7));
        Assert.False(StateMachineSetup.MapCode.ChangesEmptyMap(new Value([0xFF])));

        Assert.True(MapsOf(sim, sim.Voters.Leader!).Count == 0, $"{Broken} A map exists.");
    }

    private static async Task RetireAsync(ConsensusSimulation sim)
    {
        var (writer, sleeper, keys) = (sim.Process("writer"), sim.Process("sleeper"), "");
        await WriteOnceAsync(writer, "m", "old");
        Mirror(sleeper, all => keys = string.Join(' ', all.Keys));
        await sim.UntilAsync("the mirror has the key", () => keys == "old");

        // The mirror sees nothing of the retirement, and the successor gets more changes than the retired map had.
        sleeper.Isolate();
        await RetireAsync(sim, "m");
        Assert.Empty((await writer.Map("m").ListAsync()).Entries);
        Assert.Empty((await writer.Locks.GetStatusAsync()).StateMachines);
        await WriteOnceAsync(writer, "m", "a");
        await WriteOnceAsync(writer, "m", "b");
        sleeper.Reconnect();
        await sim.AdvanceAsync(Long);
        Assert.True(keys == "a b", $"{Broken} The mirror has '{keys}'.");

        await RetireAsync(sim, "m");
        await sim.UntilAsync("the mirror is empty", () => keys == "");
    }

    private static async Task WriteInAnOldFormatAsync(ConsensusSimulation sim, Rollout rollout)
    {
        rollout.HasOlderVoters = true;
        foreach (var node in sim.Voters.Nodes)
        {
            node.Crash();
            node.Wipe();
            node.Start();
        }

        var (process, mirrored) = (sim.Process("writer"), -1);
        Mirror(process, all => mirrored = all.Count);
        await sim.UntilAsync("the mirror reports", () => mirrored == 0);

        var outage = await Record.ExceptionAsync(() => process.Map("m").PutAsync("a", default));
        Assert.True(MapsOf(sim, sim.Voters.Leader!).Count == 0, $"{Broken} A map exists.");
        Assert.Matches("'m'.*does not exist yet.*upgrade", Assert.IsType<ConsensusUnavailableException>(outage).Message);

        rollout.HasOlderVoters = false;
        await WriteOnceAsync(process, "m", "a");
        await sim.UntilAsync("the mirror has the key", () => mirrored == 1);
    }

    private static void Mirror(SimulatedProcess host, Action<IReadOnlyDictionary<string, int>> report) => host.Run(async process =>
    {
        await foreach (var all in new TypedMap<int>(process.Map("m")).MirrorAsync(""))
            report(all);
    });

    private static async Task WriteOnceAsync(SimulatedProcess process, string map, string key)
    {
        while (await Record.ExceptionAsync(() => process.Map(map).CompareAndSetAsync(key, "1"u8.ToArray(), expected: 0)) is { } failure)
        {
            if (failure is not (ConsensusUnavailableException or ConsensusOverloadedException or OutcomeUnknownException))
                throw failure;
        }
    }

    private static async Task RetireAsync(ConsensusSimulation sim, string map)
    {
        var (leader, number) = (sim.Voters.Leader!, sim.Random.NextInt64(1, int.MaxValue));
        var request = new ManageMachine(new ClientId("operator"), 1, number, MapCatalog.Prefix + map, MachineAction.Retire);
        leader.Run(() => sim.Voters.Group.Role(RoleAddress.Proposer(leader.Id)).Call<AdministeredLeader>(
            (core, now, _) => core.Leader.Machines!.Manage(now, request, core.Leader.Requests.Propose)));
        await sim.UntilAsync("the map is retired", () => !MapsOf(sim, leader).Contains(map));
        await sim.AdvanceAsync(TimeSpan.FromSeconds(1));
    }

    private static List<string> MapsOf(ConsensusSimulation sim, Node node)
    {
        var sessions = (SessionTable)((ReplicaRole)sim.Voters.Group.Role(RoleAddress.Learner(node.Id)).Core!).State;
        return [.. ((StateMachineTable)sessions.Inner).Machines.Values.Where(m => !m.IsRetired).Select(m => m.Name.Split('/')[1])];
    }

    private sealed class AnswerCounter : Observer
    {
        public int Count { get; private set; }

        public override void Sent(RoleHost from, RoleAddress to, IMessage message) => Count += message is StateMachineQueryAnswer ? 1 : 0;
    }

    private sealed class EveryCommandCreates : VoterParts
    {
        public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) => new Wrong(self, settings);

        private sealed class Wrong(NodeId self, GroupSettings settings) : MachineSupervisor(self, settings, locale: "")
        {
            public override Command Admit(TimeSpan now, Command command) => base.Admit(now, command) switch
            {
                SessionRequest { Body: OpenMap open } request => request with { Body = open with { MayCreate = true } },
                var other => other,
            };
        }
    }

    private sealed class VersionsAreReused : VoterParts
    {
        public override StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines)
        {
            var maps = machines.Maps!;
            return base.NewMachines(locks,
                machines with { Maps = maps with { Successor = maps.Successor with { Create = maps.First.Create } } });
        }
    }

    /// <summary>Lets the leader take the other voters for nodes of 2.0, so that it keeps an old format.</summary>
    private class Rollout : VoterParts
    {
        public bool HasOlderVoters { get; set; }

        public override BallotLeaderElection NewElection(NodeId self, Quorum quorum, GroupSettings settings) =>
            new Election(self, quorum, settings, this);

        private sealed class Election(NodeId self, Quorum quorum, GroupSettings settings, Rollout rollout)
            : BallotLeaderElection(self, quorum, settings.ElectionTimeout)
        {
            public override int? VersionOf(NodeId node) => rollout.HasOlderVoters ? Versions.Sixth : base.VersionOf(node);
        }
    }

    private sealed class FormatIsIgnored : Rollout
    {
        public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) => new Wrong(self, settings);

        private sealed class Wrong(NodeId self, GroupSettings settings) : MachineSupervisor(self, settings, locale: "")
        {
            public override Command Admit(TimeSpan now, Command command)
            {
                Membership = Membership with { Level = Versions.Seventh };
                return base.Admit(now, command);
            }
        }
    }
}
