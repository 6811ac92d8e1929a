using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Xunit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Journal;

/// <summary>
/// Deferred messages, which wait for a write but write nothing themselves. A plugin may throw when it is called with nothing to write, and
/// Akka's circuit breaker counts that as a disk failure.
/// </summary>
public sealed class DeferredMessagesSpec : TestBed
{
    [Fact(DisplayName = "Batches of only deferred messages should not open the journal's circuit breaker")]
    public async Task Batches_with_deferred_messages_only_should_not_open_the_breaker()
    {
        await using var voter = new SoleVoter(Folder);
        var journal = Persistence.Persistence.Instance.Apply(voter.System).JournalFor("akka.consensus.journal");
        var answers = new BlockingCollection<object>();
        var writer = voter.System.ActorOf(Props.Create(() => new Collector(answers)));

        for (var i = 0; i < 6; i++)
        {
            journal.Tell(new WriteMessages([new Deferred()], writer, 1));
            Assert.IsType<WriteMessagesSuccessful>(Take(answers));
            Assert.IsType<LoopMessageSuccess>(Take(answers));
        }

        journal.Tell(new WriteMessages([new AtomicWrite(new Persistent(new StoredRow([1]), 1, "somebody"))], writer, 1));
        Assert.IsType<WriteMessagesSuccessful>(Take(answers));
        Assert.IsType<WriteMessageSuccess>(Take(answers));
    }

    [Fact(DisplayName = "A role should call the journal only to write, and should send deferred messages in order")]
    public async Task A_role_should_call_the_journal_for_what_is_to_be_written()
    {
        using var system = ActorSystem.Create("consensus", BaseConfig($$"""
            akka {
              loglevel = ERROR
              consensus {
                node-id = node-1
                members = [node-1]
                data-dir = {{Quoted(Folder)}}
                journal.class = "{{typeof(CountingJournal).FullName}}, {{typeof(CountingJournal).Assembly.GetName().Name}}"
              }
            }
            """));
        var restarts = new RestartWatch(system);
        var consensus = Consensus.Get(system);
        var journal = JournalExtension.OpenDirectory(system, _ => { });
        var router = new Router(consensus.Settings.NodeId, consensus.Peers, journal.Store.Hold);
        var told = new BlockingCollection<object>();
        router.Add(Role.Proposer, system.ActorOf(Props.Create(() => new Collector(told))));
        CountingJournal.Batches.Clear();
        var role = system.ActorOf(RoleActor.PropsOf(Role.Acceptor, _ => new RoleIncarnation(new SendingRole(), new RoleHooks()),
            consensus, router, journal.Own));

        for (var i = 1; i <= 20; i++)
        {
            role.Tell(Packet(new Round { Ballot = Ballot(i), Stores = true }));
            for (var j = 0; j < 20; j++)
                role.Tell(Packet(new Round { Ballot = Ballot(i) }));
        }

        var rounds = Enumerable.Range(0, 20 * 21).Select(_ => ((Round)((Packet)Take(told)).Message).Ballot.Round).ToList();

        Assert.Equal(rounds.Order(), rounds);
        Assert.NotEmpty(CountingJournal.Batches);
        Assert.DoesNotContain(0, CountingJournal.Batches);
        restarts.AssertNone();
        await system.Terminate();
    }

    private static object Take(BlockingCollection<object> from) =>
        from.TryTake(out var item, Patience) ? item! : throw new TimeoutException("nothing came");

    private static Ballot Ballot(long round) => new(round, new NodeId("node-1"));

    private static Packet Packet(IMessage message) => new Packet(RoleAddress.Proposer(new NodeId("node-1")), message).Local();

    /// <summary>The envelope that Akka uses for a deferred message.</summary>
    private sealed class Deferred : IPersistentEnvelope
    {
        public object Payload => "deferred";

        public IActorRef Sender => ActorRefs.Nobody;

        public int Size => 1;
    }

    /// <summary>A message that is sent back, optionally after a write.</summary>
    private sealed record Round : IMessage
    {
        public required Ballot Ballot { get; init; }

        public bool Stores { get; init; }
    }

    private sealed class SendingRole : IRole
    {
        public void Recover(IEvent stored)
        {
        }

        public void Start(TimeSpan now, Effects effects)
        {
        }

        public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            var round = (Round)message;
            if (round.Stores)
                effects.Persist(new Promised(round.Ballot));
            effects.SendWhenDurable(from, round);
        }

        public Pace Pace => Pace.Busy;

        public void Tick(TimeSpan now, Effects effects)
        {
        }
    }

    private sealed class Collector : UntypedActor
    {
        private readonly BlockingCollection<object> _to;

        public Collector(BlockingCollection<object> to) => _to = to;

        protected override void OnReceive(object message) => _to.Add(message);
    }
}

/// <summary>A voter's journal that counts the writes in each batch.</summary>
internal sealed class CountingJournal : ConsensusJournal
{
    /// <summary>How many writes each batch had.</summary>
    public static ConcurrentQueue<int> Batches { get; } = new();

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is WriteMessages batch)
            Batches.Enqueue(batch.Messages.OfType<AtomicWrite>().Count());
        return base.AroundReceive(receive, message);
    }
}
