using System.Collections.Concurrent;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Dispatch.SysMsg;
using Akka.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>
/// What Akka allows a process outside the cluster to do, on a voter with Akka's defaults and on one with the configuration of `node`.
/// </summary>
public sealed class UntrustedModeSpec : TestBed
{
    private const string Acceptor = "/system/consensus/default-roles/acceptor";

    [Theory(DisplayName = "A remote PoisonPill should stop no supervisor in untrusted mode; by default the stopped one is restarted")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_poison_pill_from_outside_should_end_no_supervisor_in_untrusted_mode(bool isUntrusted)
    {
        var (voter, attacker) = (await VoterAsync(isUntrusted), Start("attacker", "akka.actor.provider = remote"));
        var said = new RecordedLog(voter).Errors;
        voter.ActorOf(Props.Create(() => new Echo()), "echo");

        Remote(attacker, voter, Acceptor).Tell(PoisonPill.Instance);
        attacker.ActorSelection(AddressOf(voter) + Acceptor).Tell(Kill.Instance);
        await Remote(attacker, voter, "/user/echo").Ask<string>("after it", Patience);

        if (isUntrusted)
            Assert.Empty(said);
        else
            await UntilAsync(() => said.Any(e => e.Contains($"{Acceptor} was stopped unexpectedly", StringComparison.Ordinal)));
        await using var held = await ReplicatedLocks.Get(voter).Get("still").AcquireAsync(Patience);
        Assert.False(Consensus.Get(voter).Failed.IsCompleted);
    }

    [Fact]
    public async Task A_process_outside_should_neither_kill_nor_suspend_an_actor_nor_report_its_death()
    {
        var node = Start("node", "akka.actor.provider = remote", trusted: UntrustedMode.With([]));
        var attacker = Start("attacker", "akka.actor.provider = remote");
        var (holder, mortal) = (node.ActorOf(Props.Create(() => new Echo()), "holder"), attacker.ActorOf(Props.Create(() => new Echo())));
        node.ActorOf(Props.Create(() => new DeathWatcher(holder)), "mourner");
        var watcher = (IInternalActorRef)Remote(attacker, node, "/user/mourner");
        Assert.Empty(await watcher.Ask<string>(mortal, Patience));

        watcher.Tell(Kill.Instance);
        watcher.SendSystemMessage(new Suspend());
        watcher.SendSystemMessage(new DeathWatchNotification(Remote(attacker, node, "/user/holder"), true, false));

        // Remote death watch still works. Its notification arrives after the forged ones.
        attacker.Stop(mortal);
        using var patience = new CancellationTokenSource(Patience);
        var dead = "";
        while (!dead.Contains(mortal.Path.Name, StringComparison.Ordinal))
            dead = await watcher.Ask<string>("who is dead?", patience.Token);
        Assert.Equal(mortal.Path.Name, dead);
    }

    [Fact]
    public void A_message_should_not_have_an_object_of_any_type_created()
    {
        const int Protobuf = 2;
        var node = Start("node", "akka.actor.provider = remote", trusted: UntrustedMode.With([]));

        Assert.Throws<SerializationException>(() => node.Serialization.Deserialize([], Protobuf, typeof(Explosive)));
    }

    [Fact]
    public void A_failure_should_be_read_only_if_its_causes_are_exceptions()
    {
        var node = Start("node", "akka.actor.provider = remote", trusted: UntrustedMode.With([]));
        var failure = new Status.Failure(new IOException("outer", new TimeoutException("inner")));
        var serializer = (SerializerWithStringManifest)node.Serialization.FindSerializerFor(failure);
        var (bytes, manifest) = (serializer.ToBinary(failure), serializer.Manifest(failure));

        // Another type whose name has the same length.
        var forged = Encoding.Latin1.GetBytes(
            Encoding.Latin1.GetString(bytes).Replace("System.TimeoutException", "System.Threading.Thread", StringComparison.Ordinal));

        Assert.IsType<TimeoutException>(((Status.Failure)serializer.FromBinary(bytes, manifest)).Cause.InnerException);
        Assert.Contains("not an exception", Assert.Throws<SerializationException>(() => serializer.FromBinary(forged, manifest)).Message,
            StringComparison.Ordinal);
    }

    [Fact(DisplayName = "In untrusted mode a PoisonPill inside a fenced message should be rejected")]
    public void A_fenced_poison_pill_should_be_refused_in_untrusted_mode()
    {
        var serializer = new Akka.Consensus.Serialization.ConsensusSerializer(
            (ExtendedActorSystem)Start("receiver", "akka.actor.provider = remote, akka.remote.untrusted-mode = on"));
        var fenced = new Fenced(new FencingToken(1), PoisonPill.Instance);

        Assert.Throws<SerializationException>(() => serializer.FromBinary(serializer.ToBinary(fenced), serializer.Manifest(fenced)));
    }

    [Fact(DisplayName = "A process that joins the cluster with a voter's role should not change the address that the voter reports")]
    public async Task A_member_in_a_voters_role_should_not_move_the_voter()
    {
        var voter = await VoterAsync(isUntrusted: true);
        var peers = Consensus.Get(voter).Peers;

        await JoinAsync(voter, "node-1");
        await UntilEventsAreHandledAsync(voter);

        Assert.Equal(AddressOf(voter), peers.Find(new Core.NodeId("node-1")));
    }

    [Fact(DisplayName = "Downing the former address of a voter should not move the voter back there")]
    [Trait("Tier", "gate")]
    public async Task Downing_a_former_address_should_not_move_the_voter()
    {
        var voter = await VoterAsync(isUntrusted: true);
        var (former, present) = (await JoinAsync(voter, "moved"), await JoinAsync(voter, "moved"));

        Cluster.Cluster.Get(voter).Down(former);
        await UntilEventsAreHandledAsync(voter);

        Assert.Equal(present, Consensus.Get(voter).Peers.Find(new Core.NodeId("moved")));
    }

    [Theory(DisplayName = "An outside process should be able to deploy an actor by default, but not in untrusted mode")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_process_outside_should_deploy_no_actor_in_untrusted_mode(bool isUntrusted)
    {
        var (voter, attacker) = (await VoterAsync(isUntrusted), Start("attacker", "akka.actor.provider = remote"));
        voter.ActorOf(Props.Create(() => new Echo()), "echo");
        var name = Guid.NewGuid().ToString();

        attacker.ActorOf(Props.Create(() => new Deployed(name)).WithDeploy(new Deploy(new RemoteScope(AddressOf(voter)))), "deployed");
        await Remote(attacker, voter, "/user/echo").Ask<string>("after it", Patience);

        if (isUntrusted)
            Assert.DoesNotContain(name, Deployed.Names.Keys);
        else
            await UntilAsync(() => Deployed.Names.ContainsKey(name));
    }

    [Fact(DisplayName = "In untrusted mode members should join, publish and acquire locks, and outside clients should find the cluster")]
    public async Task In_untrusted_mode_a_cluster_should_work()
    {
        var voter = await VoterAsync(isUntrusted: true);
        var member = Start("consensus", "akka.actor.provider = cluster", isUntrusted: true);
        await Cluster.Cluster.Get(member).JoinAsync(AddressOf(voter), new CancellationTokenSource(Patience).Token);
        var client = Start("client", $"akka {{ actor.provider = remote, consensus.client.contact-points = [\"{AddressOf(voter)}\"] }}",
            isUntrusted: true);

        await using (await ReplicatedLocks.Get(member).Get("inside").AcquireAsync(Patience))
        await using (await ReplicatedLocks.Get(client).Get("outside").AcquireAsync(Patience))
        {
            Assert.Equal(2, (await ReplicatedLocks.Get(client).ListAsync()).Count);
        }

        var heard = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var listener = voter.ActorOf(Props.Create(() => new Listener(heard)));
        DistributedPubSub.Get(voter).Mediator.Tell(new Subscribe("news", listener));
        while (!heard.Task.IsCompleted)
        {
            DistributedPubSub.Get(member).Mediator.Tell(new Publish("news", "something"));
            await Task.WhenAny(heard.Task, Task.Delay(100));
        }

        Assert.Equal("something", await heard.Task);
    }

    [Fact(DisplayName = "In untrusted mode a ClusterClient should reach a node whose receptionist is among the trusted paths")]
    public async Task In_untrusted_mode_a_cluster_client_should_reach_a_receptionist_that_is_trusted()
    {
        const string Receptionist = "/system/receptionist";
        var node = Start("consensus", "akka.actor.provider = cluster", trusted: UntrustedMode.With([Receptionist]));
        await Cluster.Cluster.Get(node).JoinAsync(AddressOf(node), new CancellationTokenSource(Patience).Token);
        ClusterClientReceptionist.Get(node).RegisterService(node.ActorOf(Props.Create(() => new Echo()), "echo"));
        var outsider = Start("client", "akka.actor.provider = remote");
        var contact = new RootActorPath(AddressOf(node)) / Receptionist.Split('/', StringSplitOptions.RemoveEmptyEntries);

        var client = outsider.ActorOf(ClusterClient.Props(ClusterClientSettings.Create(outsider).WithInitialContacts([contact])));

        Assert.Equal("hello", await client.Ask<string>(new ClusterClient.Send("/user/echo", "hello", localAffinity: true), Patience));
    }

    [Fact(DisplayName = "A stopped group should be restarted, and a node whose guardian was stopped should report it and stop voting")]
    public async Task What_was_stopped_and_must_not_be_should_be_noticed()
    {
        var voter = await VoterAsync(isUntrusted: false);
        var said = new RecordedLog(voter).Errors;

        voter.ActorSelection("/system/consensus/default").Tell(PoisonPill.Instance);
        await UntilAsync(() => said.Any(e => e.Contains("/system/consensus/default-roles was stopped unexpectedly",
            StringComparison.Ordinal)));
        await using (await ReplicatedLocks.Get(voter).Get("again").AcquireAsync(Patience))
        {
        }

        voter.ActorSelection("/system/consensus").Tell(PoisonPill.Instance);
        Assert.Contains("/system/consensus was stopped", await Consensus.Get(voter).Failed.WaitAsync(Patience),
            StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The configuration files of a node should match the profile for applications")]
    public async Task The_files_should_say_the_same_as_the_profile()
    {
        var files = ConfigurationFactory.ParseString(await ShippedAsync("remote"));

        Assert.True(files.GetBoolean("akka.remote.untrusted-mode"));
        Assert.Equal(UntrustedMode.SelectionPaths, files.GetStringList("akka.remote.trusted-selection-paths"));
        var profile = UntrustedMode.With(["/user/sole"]);
        Assert.True(profile.GetBoolean("akka.remote.untrusted-mode"));
        Assert.Equal([.. UntrustedMode.SelectionPaths, "/user/sole"], profile.GetStringList("akka.remote.trusted-selection-paths"));
        var serializers = ConfigurationFactory.ParseString(await ShippedAsync("serialization"));
        Assert.All(profile.GetConfig("akka.actor.serializers").AsEnumerable(),
            screen => Assert.Equal(screen.Value.GetString(), serializers.GetString($"akka.actor.serializers.{screen.Key}")));
    }

    private static Task<string> ShippedAsync(string name) => File.ReadAllTextAsync(Path.Combine(Repository.Root, "hocon", $"{name}.conf"));

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private static IActorRef Remote(ActorSystem from, ActorSystem to, string path) =>
        ((ExtendedActorSystem)from).Provider.ResolveActorRef(AddressOf(to) + path);

    /// <summary>A cluster of one voter.</summary>
    private async Task<ActorSystem> VoterAsync(bool isUntrusted)
    {
        var data = Path.Combine(Folder, $"{Guid.NewGuid():N}");
        var voter = Start("consensus", $$"""
            akka {
              actor.provider = cluster
              cluster { roles = [consensus, consensus-node.node-1], log-info = off }
              consensus { node-id = node-1, members = [node-1], data-dir = {{Quoted(data)}}, client.session-ttl = 60s }
            }
            """, isUntrusted);
        await Cluster.Cluster.Get(voter).JoinAsync(AddressOf(voter), new CancellationTokenSource(Patience).Token);
        Consensus.Get(voter);
        await using var held = await ReplicatedLocks.Get(voter).Get("ready").AcquireAsync(Patience);
        return voter;
    }

    private ActorSystem Start(string name, string config, bool isUntrusted = false, Config? trusted = null)
    {
        var shipped = isUntrusted ? File.ReadAllText(Path.Combine(Repository.Root, "hocon", "remote.conf")) : "";
        return StartSystem(name, ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
                      remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              cluster.downing-provider-class = ""
              coordinated-shutdown.run-by-clr-shutdown-hook = off
            }
            """).WithFallback(ConfigurationFactory.ParseString(config)).WithFallback(trusted ?? ConfigurationFactory.ParseString(shipped)));
    }

    /// <summary>Joins another process to the cluster with the role of a voter.</summary>
    private async Task<Address> JoinAsync(ActorSystem voter, string id)
    {
        var member = Start(voter.Name,
            $"akka.actor.provider = cluster, akka.cluster.roles = [consensus, \"consensus-group.default\", \"consensus-node.{id}\"]");
        Cluster.Cluster.Get(member).Join(AddressOf(voter));
        await UntilAsync(() =>
            Cluster.Cluster.Get(voter).State.Members.Any(m => m.Address == AddressOf(member) && m.Status == Cluster.MemberStatus.Up));
        return AddressOf(member);
    }

    // The voter handles cluster events in order.
    private async Task UntilEventsAreHandledAsync(ActorSystem voter)
    {
        await JoinAsync(voter, "last");
        await UntilAsync(() => Consensus.Get(voter).Peers.Find(new Core.NodeId("last")) is not null);
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    /// <summary>Watches an actor, and any that it is sent. Answers with the names of those that have died.</summary>
    private sealed class DeathWatcher(IActorRef watched) : UntypedActor
    {
        private string _dead = "";

        protected override void PreStart() => Context.Watch(watched);

        protected override void OnReceive(object message)
        {
            if (message is IActorRef further)
                Context.Watch(further);
            if (message is Terminated ended)
                _dead += ended.ActorRef.Path.Name;
            else
                Sender.Tell(_dead);
        }
    }

    private sealed class Explosive
    {
        public Explosive() => throw new InvalidOperationException("it was created");
    }

    private sealed class Listener(TaskCompletionSource<object> heard) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is string)
                heard.TrySetResult(message);
        }
    }

    /// <summary>Records the name with which it was created.</summary>
    public sealed class Deployed : UntypedActor
    {
        public Deployed(string name) => Names[name] = true;

        internal static ConcurrentDictionary<string, bool> Names { get; } = [];

        protected override void OnReceive(object message)
        {
        }
    }
}
