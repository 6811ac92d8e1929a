using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Serialization;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>What the log, the health check and the status tell an application that has only <c>WithConsensus</c>.</summary>
public sealed class AdviceSpec : TestBed
{
    [Theory]
    [Trait("Tier", "gate")]
    [InlineData(false, false, "expected while Akka.Consensus is being removed")]
    [InlineData(true, false, "Start b, or check the network")]
    [InlineData(false, true, "Start b, or check the network")]
    public async Task A_lost_quorum_should_be_expected_only_in_a_roll_without_the_library(bool hasLibrary, bool crashes, string advice)
    {
        // The third member has two election timeouts to say that it lacks the library.
        const string Patient = "akka.consensus.election-timeout = 3s";
        var last = await StartAsync(Voter("a", "b"), Patient);
        var leaving = await StartAsync(Voter("b", "a"), Patient);
        await StartAsync(hasLibrary ? new ConsensusOptions() : null);
        await UntilAsync(() => Cluster.Cluster.Get(last.System()).State.Members.Count(m => m.Status == Cluster.MemberStatus.Up) == 3);
        await Voting.EachVoterVotesAsync(last.System());
        await last.UntilQuorumIsSeenAsync();

        await (crashes
            ? LocalGroup.AbortAsync(leaving.System())
            : CoordinatedShutdown.Get(leaving.System()).Run(CoordinatedShutdown.ClrExitReason.Instance));

        await UntilAsync(() => Lines(last, "The quorum is lost").Count > 0, () => string.Join('\n', last.Problems()));
        Assert.Contains(advice, Lines(last, "The quorum is lost")[^1], StringComparison.Ordinal);
        Assert.Matches("^No quorum(?!.*tolerate)", await CheckAsync(last));
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_voter_that_left_the_cluster_should_count_as_stopped_although_no_heartbeat_said_so()
    {
        var last = await StartAsync(Voter("a", "b"));
        var leaving = await StartAsync(Voter("b", "a"), "akka.coordinated-shutdown.phases.before-service-unbind.timeout = 1h");
        var (cluster, peers) = (Cluster.Cluster.Get(leaving.System()), Consensus.Get(last.System()).Peers);
        await Voting.EachVoterVotesAsync(last.System());
        await UntilAsync(() => peers.IsUp(new("b")));
        CoordinatedShutdown.Get(leaving.System()).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "announce-nothing", async () =>
        {
            await leaving.System().WhenTerminated;
            return Done.Instance;
        });

        cluster.Leave(cluster.SelfAddress);
        await UntilAsync(() => !peers.IsUp(new("b")));
        await LocalGroup.AbortAsync(leaving.System());

        await UntilAsync(() => last.Log().Infos.Contains("The voter b has shut down.") || Lines(last, "b is unreachable").Count > 0);
        Assert.Empty(Lines(last, "b is unreachable"));
    }

    [Fact]
    public async Task A_check_that_only_timed_out_should_not_judge_the_group()
    {
        var client = await StartAsync(new ConsensusOptions());

        Assert.Matches("^The quorum could not be confirmed(?!.*tolerate).*this process", await CheckAsync(client));
    }

    [Theory]
    [InlineData(false, nameof(NeedDecision))]
    [InlineData(true, nameof(Waiting))]
    public async Task A_voter_should_warn_of_a_forged_participant_but_of_a_stranger_only_after_its_join(bool hasJoined, string reported)
    {
        var voter = await StartAsync(Voter("a"), hasJoined ? "" : "akka.cluster.seed-nodes = []");
        var stranger = (ExtendedActorSystem)(await StartAsync(new ConsensusOptions(), "akka.cluster.seed-nodes = []")).System();
        await Voting.EachVoterVotesAsync(voter.System());
        await UntilAsync(() => Consensus.Get(voter.System()).Peers.Members.Any() == hasJoined);
        var address = Cluster.Cluster.Get(voter.System()).SelfAddress;
        var coordinator = stranger.Provider.ResolveActorRef(address + RolePaths.PathOf("default", Role.Coordinator));
        var (entity, forged) = ("entity:account/ada", $"{address}/user/bank");
        var transaction = new Transaction(new TransactionId("x"), 1, CommitProtocol.TwoPhase, new("a"), [entity, forged], [], Serial: 1);

        // Only the first refusal of a minute is logged.
        coordinator.Tell(new Packet(new RoleAddress(Role.Participant, entity), new Waiting(transaction.Id)), stranger.Guardian);
        coordinator.Tell(new Packet(new RoleAddress(Role.Participant, forged), new NeedDecision(transaction)), stranger.Guardian);

        await UntilAsync(() => Lines(voter, "were refused").Count > 0);
        Assert.Contains($"was a {reported} ", Lines(voter, "were refused")[0], StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task The_status_should_name_the_voters_that_may_bootstrap_and_stay_healthy()
    {
        foreach (var name in (string[])["a", "b"])
            await StartAsync(new() { Name = name, Voters = 2, BootstrapNodes = ["a", "b"], DataDirectory = $"{Folder}/{name}" });
        await UntilAsync(() => Hosts.All(host => Consensus.Get(host.System()).Peers.Identity.Membership.IsKnown));
        await Voting.EachVoterVotesAsync(Hosts[0].System());
        var locks = ReplicatedLocks.Get((await StartAsync(new ConsensusOptions())).System());
        await locks.ListAsync(timeout: Patience);

        await UntilAsync(async () => (await new ConsensusInspector(locks).GetSummaryAsync()).Value is { IsHealthy: true } summary
            && GroupLines.Of(summary).Any(line => line.Contains("still allowed on a, b. ", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("name = a, bootstrap-nodes = [a, b, c]", true)]
    [InlineData("name = d, bootstrap-nodes = [a, b, c]", false)]
    [InlineData("name = a", false)]
    [InlineData("name = a, bootstrap-nodes = [a, b, c], join = on", false)]
    [InlineData("node-id = a, members = [a]", false)]
    public void A_node_should_report_whether_its_settings_allow_a_bootstrap(string settings, bool isAllowed)
    {
        var config = Configuration.ConfigurationFactory.ParseString($"akka.consensus {{ data-dir = unused, {settings} }}");

        Assert.Equal(isAllowed, ConsensusSettings.Create(config.WithFallback(Consensus.DefaultConfig())).Limits.MayBootstrap);
    }

    private static List<string> Lines(IHost host, string text) =>
        [.. host.Problems().Where(line => line.Contains(text, StringComparison.Ordinal))];

    private static async Task<string?> CheckAsync(IHost host)
    {
        var context = new AkkaHealthCheckContext(host.System())
        {
            Registration = new HealthCheckRegistration(QuorumHealthCheck.Name, _ => null!, HealthStatus.Unhealthy, []),
        };
        return (await new QuorumHealthCheck(TimeSpan.FromMilliseconds(50)).CheckHealthAsync(context)).Description;
    }

    private ConsensusOptions Voter(params string[] members) =>
        new() { NodeId = members[0], Members = [.. members.Order(StringComparer.Ordinal)], DataDirectory = $"{Folder}/{members[0]}" };

    /// <summary>Without options, the host runs plain Akka.</summary>
    private Task<IHost> StartAsync(ConsensusOptions? options, string hocon = "") =>
        StartMemberAsync(akka => (options is null ? akka : akka.WithConsensus(options))
            .AddHocon($"akka.cluster {{ {TestCluster.Swift} }}\n{hocon}", HoconAddMode.Prepend), place: Hosts.Count);
}
