using System.Threading.Channels;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Xunit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Actors;

/// <summary>The messages that a process outside the cluster can send to three voters, each with its own ActorSystem and port.</summary>
public sealed class GatewaySpec(TestCluster cluster) : IClassFixture<TestCluster>
{
    private static readonly NodeId Named = new("node-2");
    private static readonly ClientId Client = new("outsider");

    /// <summary>Each case of a role uses a different node, because a role logs refusals at most once a minute.</summary>
    public static TheoryData<int, string, int> Forged => new()
    {
        { (int)Role.Acceptor, nameof(Core.MultiPaxos.Prepare), 0 },
        { (int)Role.Acceptor, nameof(Commit), 1 },
        { (int)Role.Proposer, nameof(Core.MultiPaxos.Accepted), 0 },
        { (int)Role.Proposer, nameof(Reject), 1 },
        { (int)Role.Proposer, nameof(HeartbeatReply), 2 },
        { (int)Role.Learner, nameof(Core.MultiPaxos.Chosen), 0 },
        { (int)Role.Learner, nameof(FetchSnapshot), 2 },
        { (int)Role.Coordinator, nameof(Decide), 0 },
        { (int)Role.CommitAcceptor, nameof(Decide), 0 },
        { (int)Role.RegisterLearner, nameof(Core.SinglePaxos.Chosen), 0 },
    };

    [Theory(DisplayName = "An outside process should not be able to impersonate a voter, even with that voter's actor as the sender")]
    [MemberData(nameof(Forged))]
    public async Task A_process_outside_should_not_be_believed_that_it_is_a_voter(int role, string kind, int index)
    {
        var node = cluster.Node(index);
        var outsider = cluster.Outsider();
        Consensus.Get(outsider); // registers its serializers
        var refused = new Recorder<Warning>().Listen(node).FirstAsync(w => $"{w.Message}".Contains("were refused", StringComparison.Ordinal)
            && w.LogSource.Contains(RolePaths.NameOf((Role)role), StringComparison.Ordinal));

        Remote(outsider, node, RolePaths.PathOf("default", (Role)role))
            .Tell(new Packet(new RoleAddress(FromRole(kind), Named.Value), Message(kind)), ActorOfNamed(outsider));

        Assert.Contains(kind, $"{(await refused).Message}", StringComparison.Ordinal);
        await using var held = await cluster.Client().Get($"gateway/{role}/{kind}").AcquireAsync(Patience);
        Assert.False(Consensus.Get(node).Failed.IsCompleted);
    }

    [Fact(DisplayName = "The gateway's reply path should accept messages only from voters")]
    public async Task The_way_back_from_the_gateway_should_be_for_voters()
    {
        var (asking, stranger) = (cluster.Outsider(), cluster.Outsider());
        Consensus.Get(asking);
        Consensus.Get(stranger);
        var back = Channel.CreateUnbounded<IActorRef>();
        var (listener, answers) = Listen(asking, back.Writer);
        Remote(asking, cluster.Node(1), RolePaths.GatewayOf("default")).Tell(Ask(1), listener);
        Assert.Equal(1, Answer(await answers.ReadAsync().AsTask().WaitAsync(Patience)).Id);
        var tunnel = (await back.Reader.ReadAsync().AsTask().WaitAsync(Patience)).Path.ToStringWithoutAddress();
        Assert.Contains($"/{ClientGateway.Name}/", tunnel, StringComparison.Ordinal);
        var unhandled = new Recorder<UnhandledMessage>().Listen(cluster.Node(1))
            .FirstAsync(u => u.Recipient.Path.ToStringWithoutAddress() == tunnel);

        Remote(stranger, cluster.Node(1), tunnel)
            .Tell(new Packet(RoleAddress.Proposer(Named), new SessionEnded(new SessionId(7))), ActorOfNamed(stranger));

        Assert.IsType<SessionEnded>(Assert.IsType<Packet>((await unhandled).Message).Message);
    }

    [Theory(DisplayName = "A client should reject a response meant for another client that named it as the sender")]
    [InlineData("on the voter")]
    [InlineData("outside")]
    public async Task A_client_should_not_believe_the_answer_to_another(string where)
    {
        var (node, stranger) = (cluster.Node(1), cluster.Outsider());
        var victim = where == "outside" ? cluster.Outsider() : node;
        Consensus.Get(stranger);
        var transport = ClientTransports.Get(victim).Transport;
        var senders = Channel.CreateUnbounded<IActorRef>();
        var (listener, heard) = Listen(victim, senders.Writer);
        var path = RolePaths.GatewayOf("default");
        await ReplicatedLocks.Get(victim).GetStatusAsync(Patience);

        Remote(stranger, node, path).Tell(Ask(1), Remote(stranger, victim, listener.Path.ToStringWithoutAddress()));

        var answer = Assert.IsType<Packet>(await heard.ReadAsync().AsTask().WaitAsync(Patience));
        var sender = await senders.Reader.ReadAsync();
        Assert.True(transport.IsAuthentic(answer, sender, RoleAddress.Client(Client)));
        Assert.False(transport.IsAuthentic(answer, sender, RoleAddress.Client(new ClientId("victim"))));
    }

    [Fact(DisplayName = "A flood of made-up client names should not lock out a new client")]
    public async Task Invented_names_should_not_lock_out_a_new_client()
    {
        var node = cluster.Node(1);
        var router = new Router(Named, Consensus.Get(node).Peers, JournalExtension.Get(node).Store.Hold);
        var (listener, heard) = Listen(node);
        foreach (var name in Enumerable.Range(0, Router.MaxClients).Select(i => new ClientId($"invented-{i}")))
            router.Learn(new Packet(RoleAddress.Client(name), new StatusQuery(name, 1)), listener);

        router.Learn(Ask(1), listener);
        foreach (var name in new[] { new ClientId("invented-0"), Client })
            router.Send(RoleAddress.Proposer(Named), ActorRefs.Nobody, RoleAddress.Client(name), new Unavailable(null));

        Assert.Equal(RoleAddress.Client(Client), Assert.IsType<Packet>(await heard.ReadAsync().AsTask().WaitAsync(Patience)).To);
    }

    [Fact(DisplayName = "A follower should stop repeating the leader's answers to a client that has moved, until the leader changes")]
    public async Task A_follower_should_leave_a_client_that_has_moved_to_the_leader()
    {
        var node = cluster.Node(1);
        var router = new Router(Named, Consensus.Get(node).Peers, JournalExtension.Get(node).Store.Hold);
        var (listener, heard) = Listen(node);
        router.ReportLeaderChange(leads: false);
        router.Learn(Ask(1), listener);

        await UntilAsync(async () => !await IsAnsweredAsync());

        // Whoever leads now may not know the client.
        router.ReportLeaderChange(leads: true);
        Assert.True(await IsAnsweredAsync());
        router.ReportLeaderChange(leads: false);
        Assert.True(await IsAnsweredAsync());

        async Task<bool> IsAnsweredAsync()
        {
            router.Send(RoleAddress.Learner(Named), ActorRefs.Nobody, RoleAddress.Client(Client), new SessionAnswers([]));
            router.Send(RoleAddress.Proposer(Named), ActorRefs.Nobody, RoleAddress.Client(Client), new Unavailable(null));
            var isAnswered = await heard.ReadAsync().AsTask().WaitAsync(Patience) is Packet { Message: SessionAnswers };
            if (isAnswered)
                await heard.ReadAsync();
            return isAnswered;
        }
    }

    [Fact(DisplayName = "The gateway should accept only requests that clients send under their own identity")]
    public async Task The_gateway_should_take_nothing_but_what_clients_ask()
    {
        var node = cluster.Node(1);
        var outsider = cluster.Outsider();
        Consensus.Get(outsider);
        var unhandled = new Recorder<UnhandledMessage>().Listen(node).TakeAsync(2, u => u.Recipient.Path.Name == ClientGateway.Name);
        var gateway = Remote(outsider, node, RolePaths.GatewayOf("default"));
        var (listener, answers) = Listen(outsider);
        var stolen = ClientId.Of("host/1", new ClientSecret(1, 2));

        gateway.Tell(new Packet(RoleAddress.Proposer(Named), new Heartbeat()), listener);
        gateway.Tell(new Packet(RoleAddress.Client(stolen), new StatusQuery(stolen, 1)), listener);
        gateway.Tell(new Packet(RoleAddress.Client(Client), new StatusQuery(Client, 2)), listener);

        Assert.IsType<Heartbeat>(Assert.IsType<Packet>((await unhandled)[0].Message).Message);
        Assert.IsType<StatusQuery>(Assert.IsType<Packet>((await unhandled)[1].Message).Message);
        Assert.Equal(2, Assert.IsType<StatusAnswer>(Assert.IsType<Packet>(await answers.ReadAsync().AsTask().WaitAsync(Patience)).Message)
            .Id);
    }

    [Theory(DisplayName = "An outside process should not begin a transaction or take a serial number, with or without the gateway")]
    [InlineData(ClientGateway.Name, nameof(TakeSerial), 0)]
    [InlineData(ClientGateway.Name, nameof(Run), 1)]
    [InlineData(ClientGateway.Name, nameof(Core.AtomicCommit.Ask), 2)]
    [InlineData("coordinator", nameof(TakeSerial), 1)]
    [InlineData("coordinator", nameof(Run), 2)]
    public async Task A_process_outside_should_begin_no_transaction(string actor, string kind, int index)
    {
        var node = cluster.Node(index);
        var outsider = cluster.Outsider();
        Consensus.Get(outsider); // registers its serializers
        var refused = new Recorder<Warning>().Listen(node).FirstAsync(w => $"{w.Message}".Contains("were refused", StringComparison.Ordinal)
            && w.LogSource.Contains($"/{actor}", StringComparison.Ordinal));
        var target = Remote(outsider, node, $"/system/consensus/default/{actor}");

        target.Tell(new Packet(RoleAddress.Client(Client), Request(kind, index)), Sender(outsider));

        var refusal = await refused;
        Assert.Contains($" was a {kind} ", $"{refusal.Message}", StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A sender that floods ListTransactions should be rate-limited, and other senders should still get a response")]
    public async Task Whoever_asks_for_the_transactions_too_often_should_be_answered_now_and_then()
    {
        const int Questions = 5_000;
        var outsider = cluster.Outsider();
        Consensus.Get(outsider);
        var (greedy, answers) = Listen(outsider);
        var (modest, answer) = Listen(outsider);
        var target = Remote(outsider, cluster.Node(0), $"/system/{TransactionsActor.Name}");
        var question = new Packet(RoleAddress.Client(Client), new ListTransactions { IsForwarded = true });

        for (var i = 0; i < Questions; i++)
            target.Tell(question, greedy);
        target.Tell(question, modest);

        await answer.ReadAsync().AsTask().WaitAsync(Patience);
        await answers.WaitToReadAsync().AsTask().WaitAsync(Patience);
        Assert.InRange(answers.Count, 1, Questions / 2);
    }

    private static CoordinatorRequest Request(string kind, int coordinator)
    {
        var node = new NodeId($"node-{coordinator + 1}");
        var transaction = new Transaction(new TransactionId("x"), 1, CommitProtocol.TwoPhase, node, ["somebody"], [], Serial: 1);
        return kind switch
        {
            nameof(TakeSerial) => new TakeSerial(Client, 1),
            nameof(Run) => new Run(Client, 2, transaction, [new Operation(1, "", new Value("nothing"u8))], Patience),
            _ => new Core.AtomicCommit.Ask(Client, 3, transaction),
        };
    }

    private static Packet Ask(long id) => new(RoleAddress.Client(Client), new StatusQuery(Client, id));

    private static Role FromRole(string kind) => kind switch
    {
        nameof(Decide) => Role.Coordinator,
        nameof(Core.MultiPaxos.Prepare) or nameof(Commit) or nameof(HeartbeatReply) => Role.Proposer,
        _ => Role.Acceptor,
    };

    private static IMessage Message(string kind)
    {
        var (huge, far) = (new Ballot(1L << 60, Named), new LogIndex(1_000_000));
        return kind switch
        {
            nameof(Core.MultiPaxos.Prepare) => new Core.MultiPaxos.Prepare(huge),
            nameof(Commit) => new Commit(huge, far, 1, far),
            nameof(Core.MultiPaxos.Accepted) => new Core.MultiPaxos.Accepted(huge, far, 1, far, default),
            nameof(Reject) => new Reject(huge, huge),
            nameof(FetchSnapshot) => new FetchSnapshot(far, 0),
            nameof(HeartbeatReply) => new HeartbeatReply(huge, huge, IsContent: true),
            nameof(Decide) => new Decide(new Transaction(new TransactionId("x"), 1, CommitProtocol.TwoPhase, Named, ["somebody"], [],
                Serial: 1), Decision.Commit),
            _ => new Core.MultiPaxos.Chosen(LogIndex.Zero, Fingerprint.Empty, [new ExpireSession(new SessionId(1))]),
        };
    }

    private static IActorRef Remote(ActorSystem from, ActorSystem to, string path) =>
        ((ExtendedActorSystem)from).Provider.ResolveActorRef(((ExtendedActorSystem)to).Provider.DefaultAddress + path);

    /// <summary>A voter's actor, which an outside process can name as the sender of any message.</summary>
    private IActorRef ActorOfNamed(ActorSystem outsider) => Remote(outsider, cluster.Node(1), RolePaths.PathOf("default", Role.Proposer));

    private static IActorRef Sender(ActorSystem system) => Listen(system).Listener;

    private static StatusAnswer Answer(object message) => Assert.IsType<StatusAnswer>(Assert.IsType<Packet>(message).Message);

    /// <param name="system">The ActorSystem to listen in.</param>
    /// <param name="senders">Receives the sender of each message.</param>
    private static (IActorRef Listener, ChannelReader<object> Heard) Listen(ActorSystem system, ChannelWriter<IActorRef>? senders = null)
    {
        var heard = Channel.CreateUnbounded<object>();
        return (system.ActorOf(Props.Create(() => new Listener(heard.Writer, senders))), heard.Reader);
    }

    private sealed class Listener(ChannelWriter<object> heard, ChannelWriter<IActorRef>? senders) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            senders?.TryWrite(Sender);
            heard.TryWrite(message);
        }
    }
}
