using Akka.Actor;
using Akka.Configuration.Hocon;
using Akka.Consensus.Client;
using Akka.Consensus.Hosting;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>What adding the library changes in an application that has Akka's defaults.</summary>
public sealed class GuestSpec : TestBed
{
    private const string Transport = "akka.remote.dot-netty.tcp.transport-class";
    private const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    [Fact(DisplayName = "A voter should change no setting of its ActorSystem but its roles and the termination hook")]
    public async Task A_voter_should_change_only_the_listed_settings()
    {
        var plain = await StartMemberAsync(_ => { });
        var without = Flatten(plain.System().Settings.Config.Root, "").ToDictionary();
        await plain.StopAsync();
        var voter = await StartMemberAsync(akka => Vote(akka, "node-1"));
        await (await ReplicatedLocks.Get(voter.System()).Get("any").AcquireAsync(Patience)).DisposeAsync();
        var with = Flatten(voter.System().Settings.Config.Root, "").ToDictionary();
        Assert.Empty(voter.Problems());

        // Akka.Hosting passes its provider beside the configuration.
        Assert.Equal(plain.System().Settings.ProviderClass, voter.System().Settings.ProviderClass);
        Assert.Equal(["akka.actor.provider", "akka.cluster.roles", Hook],
            without.Keys.Where(key => without[key] != with[key]).Order(StringComparer.Ordinal));
        Assert.Equal("off", with[Hook]);

        // Our own keys, and the defaults of Akka.Persistence, which the roles use.
        var persistence = Flatten(Persistence.Persistence.DefaultConfig().Root, "").Select(setting => setting.Key);
        Assert.DoesNotContain(with.Keys.Except(without.Keys).Except(persistence),
            key => !key.Contains("consensus", StringComparison.OrdinalIgnoreCase));
    }

    [Fact(DisplayName = "WithConsensusThreads should select our transport and threads, and short timeouts")]
    public void The_option_should_select_our_transport()
    {
        var config = TestHost.ConfigurationOf(akka => akka.WithRemoting("127.0.0.1", 0).WithConsensus().WithConsensusThreads());

        Assert.Equal(TcpTransport.ClassName, config.GetString(Transport));
        Assert.Contains("Akka.Consensus", config.GetString("akka.scheduler.implementation"), StringComparison.Ordinal);
        Assert.Equal(TimeSpan.FromSeconds(4), config.GetTimeSpan("akka.remote.transport-failure-detector.acceptable-heartbeat-pause"));
    }

    [Theory(DisplayName = "A voter without passive connections should answer an outside client with either setting, and warn")]
    [InlineData("off")]
    [InlineData("on")]
    public async Task A_voter_without_passive_connections_should_answer_its_clients(string atTheClient)
    {
        const string Setting = "akka.remote.use-passive-connections = off";
        var host = await StartMemberAsync(akka => Vote(akka.AddHocon(Setting, HoconAddMode.Prepend), "node-1"));
        using var client = ActorSystem.Create("client", $$"""
            akka {
              loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              consensus.client.contact-points = ["{{ShopAt(0)}}"]
              remote.use-passive-connections = {{atTheClient}}
            }
            """);

        await Voting.EachVoterVotesAsync(client);

        await UntilAsync(() => host.Problems().Any(w => w.Contains("use-passive-connections is off", StringComparison.Ordinal)));
        if (atTheClient == "off")
            return;

        // After an outage, a session has no time to find the way again.
        var transport = (OutsideTransport)ClientTransports.Get(client).Transport;
        var voter = Assert.Single(transport.Nodes.All);
        await (transport.Connections!.Find(voter)?.CloseAsync() ?? Task.CompletedTask);
        Assert.True(transport.Bypass!.Covers(voter));
        await Voting.EachVoterVotesAsync(client);
    }

    [Fact(DisplayName = "A message that reaches no role should not count among the application's dead letters")]
    public async Task A_lost_message_should_be_no_dead_letter()
    {
        var letters = new Recorder<AllDeadLetters>();
        var host = await StartMemberAsync(
            akka => Vote(akka.WithActors((system, _) => letters.Listen(system)), "node-1", "node-2", "node-3"));

        Consensus.Get(host.System()).Peers.Add(new Core.NodeId("node-2"), Address.Parse(ShopAt(1)));

        await UntilAsync(() => letters.Any(letter => letter.Message is Packet));
        Assert.All(letters.Where(letter => letter.Message is Packet), letter => Assert.IsType<SuppressedDeadLetter>(letter));
    }

    [Fact(DisplayName = "A voter should not connect for each message to an address that Akka has quarantined, until a node is back there")]
    public async Task A_voter_should_leave_a_quarantined_address_alone()
    {
        var other = new Core.NodeId("node-2");
        var host = await StartMemberAsync(
            akka => Vote(akka.AddHocon("akka.remote.retry-gate-closed-for = 1h", HoconAddMode.Prepend), "node-1", "node-2", "node-3"));
        var (peers, address) = (Consensus.Get(host.System()).Peers, Address.Parse(ShopAt(1)));
        ((Remote.IRemoteActorRefProvider)((ExtendedActorSystem)host.System()).Provider).Quarantine(address, uid: 1);

        peers.Add(other, address);

        await UntilAsync(() => peers.Find(other, Core.Role.Proposer).IsNobody());
        await StartMemberAsync(_ => { }, place: 1);
        await UntilAsync(() => !peers.Find(other, Core.Role.Proposer).IsNobody());
    }

    [Fact(DisplayName = "A voter should stop sending before Akka.Remote stops, which would log an error for each message")]
    public async Task A_voter_should_fall_silent_before_remoting_stops()
    {
        var nowhere = Address.Parse(ShopAt(1));
        var host = await StartMemberAsync(akka => Vote(akka, "node-1", "node-2", "node-3"));
        var peers = Consensus.Get(host.System()).Peers;
        Assert.False(peers.Routes.At(nowhere, Core.Role.Proposer).IsNobody());

        await CoordinatedShutdown.Get(host.System()).Run(CoordinatedShutdown.ClrExitReason.Instance);

        Assert.True(peers.Routes.At(nowhere, Core.Role.Proposer).IsNobody());
    }

    [Theory(DisplayName = "A member that does not vote should be warned of Akka's default downing, but not of WithConsensusDowning")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_should_be_warned_of_the_default_downing(bool hasOurDowning)
    {
        var host = await StartMemberAsync(akka => (hasOurDowning ? akka.WithConsensusDowning() : akka).WithConsensus());
        var cluster = Cluster.Cluster.Get(host.System());
        await UntilAsync(() => cluster.SelfMember.Status == Cluster.MemberStatus.Up);

        // The guardian had the event before this message.
        await host.System().ActorSelection("/system/consensus").ResolveOne(Patience);
        await UntilAsync(() => hasOurDowning || host.Problems().Any());

        Assert.Equal(hasOurDowning ? 0 : 1, host.Problems().Count(w => w.Contains("WithConsensusClustering", StringComparison.Ordinal)));
        Assert.Equal(!hasOurDowning, host.Problems().Any(w => w.Contains("in a separate rolling restart", StringComparison.Ordinal)));
        Assert.Equal(hasOurDowning ? "lease-majority" : "keep-majority",
            host.System().Settings.Config.GetString("akka.cluster.split-brain-resolver.active-strategy"));
    }

    internal static IEnumerable<KeyValuePair<string, string>> Flatten(HoconValue value, string path) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item => Flatten(item.Value, path.Length == 0 ? item.Key : $"{path}.{item.Key}"))
        : [new(path, value.IsString() ? value.GetString() : value.ToString())];

    private void Vote(AkkaConfigurationBuilder akka, params string[] members) =>
        akka.WithConsensus(new ConsensusOptions { NodeId = members[0], Members = members, DataDirectory = Folder })
            .AddHocon("akka.consensus.client.session-ttl = 1m", HoconAddMode.Prepend);
}
