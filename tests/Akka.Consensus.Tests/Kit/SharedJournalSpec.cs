using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>The application's persistence in a <see cref="ConsensusTestCluster"/>.</summary>
public sealed class SharedJournalSpec
{
    [Fact]
    public async Task Events_and_snapshots_should_be_serialized_and_outlive_their_node_in_its_own_cluster_only()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new() { Voters = 1, NonVoters = 1, ConfigureAkka = ShareAll });
        await using var other = await StartAsync(ShareAll);
        var (writer, changed) = (Start(cluster, node: 1), new List<string> { "b" });
        await writer.Ask(new List<string> { "a" }, Patience);
        await writer.Ask<DeleteMessagesSuccess>("compact", Patience);
        await writer.Ask(new Tagged(changed, ["tag"]), Patience);
        changed.Clear();
        Assert.Equal(cluster.Roles[1], cluster.RoleOf(writer));
        Assert.Throws<ArgumentException>(() => other.RoleOf(writer));

        await cluster.Conductor.LoseDiskAsync(cluster.Roles[1]);

        Assert.Equal("ab", await Start(cluster).Ask("read", Patience));
        Assert.Equal("", await Start(other).Ask("read", Patience));
        var journal = Persistence.Persistence.Instance.Apply(cluster[cluster.Roles[0]].System).JournalFor("");
        Assert.Equal(1, (await journal.Ask<MemoryJournal.EventCount>(
            replyTo => new MemoryJournal.SelectEventCount("tag", replyTo), Patience, CancellationToken.None)).Count);
    }

    [Fact]
    public async Task An_outdated_writer_should_fail_and_an_event_that_cannot_be_serialized_should_be_rejected()
    {
        await using var cluster = await StartAsync(ShareAll);
        var (outdated, present) = (Start(cluster), Start(cluster));
        await outdated.Ask("read", Patience);
        await present.Ask(new List<string> { "a" }, Patience);

        Assert.Equal("failed", await outdated.Ask(new List<string> { "b" }, Patience));
        Assert.Equal("rejected", await present.Ask(Stream.Null, Patience));
        Assert.Equal("a", await Start(cluster).Ask("read", Patience));
    }

    [Fact]
    public async Task By_default_an_event_should_need_no_serializer_and_should_be_in_the_memory_journal()
    {
        await using var cluster = await StartAsync();

        Assert.Equal("stored", await Start(cluster).Ask(new Tagged(Stream.Null, ["tag"]), Patience));

        var journal = Persistence.Persistence.Instance.Apply(cluster[cluster.Roles[0]].System).JournalFor("akka.persistence.journal.inmem");
        Assert.Equal(1, (await journal.Ask<MemoryJournal.EventCount>(
            replyTo => new MemoryJournal.SelectEventCount("tag", replyTo), Patience, CancellationToken.None)).Count);
    }

    [Fact]
    public async Task By_default_an_actor_that_cannot_move_should_have_only_the_events_of_its_running_node()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new() { Voters = 1, NonVoters = 1 });
        for (var node = 0; node < 2; node++)
        {
            var (letters, system) = (Start(cluster, node), cluster[cluster.Roles[node]].System);
            await letters.Ask(new List<string> { "a" }, Patience);
            Assert.Equal("a", await letters.Ask("read", Patience));
            Assert.Equal(1, await DepositAsync(system, system.ActorOf(Props.Create<Samples.Account>("ada"))));
        }

        await cluster.Conductor.ExitAsync(cluster.Roles[1]);
        await cluster.Conductor.RestartAsync(cluster.Roles[1]);

        Assert.Equal("", await Start(cluster, node: 1).Ask("read", Patience));
    }

    [Theory]
    [InlineData("journal.plugin = akka.persistence.journal.inmem", false)]
    [InlineData("journal.inmem.replay-filter.mode = off", false)]
    [InlineData("snapshot-store.plugin = akka.persistence.snapshot-store.inmem", true)]
    public async Task A_participant_that_moves_should_use_the_shared_journal_unless_the_application_has_one(string setting, bool isShared)
    {
        await using var cluster = await StartAsync((_, akka) => akka.AddHocon($"akka.persistence.{setting}", HoconAddMode.Append)
            .WithSingleton<Samples.Account>("fees", Props.Create<Samples.Account>("fees")));
        var system = cluster[cluster.Roles[0]].System;

        await DepositAsync(system, await ActorRegistry.For(system).GetAsync<Samples.Account>());

        Assert.Equal(isShared, SharedPersistence.Of(system).Events.Count > 0);
    }

    [Fact]
    public async Task A_transaction_in_a_local_system_or_a_simulation_should_point_to_the_test_cluster()
    {
        using var local = ActorSystem.Create("local", "akka.loglevel = OFF");
        Assert.Equal(0, await local.ActorOf(Props.Create<Samples.Account>("ada")).Ask<long>("balance", Patience));

        Check(local);
        ConsensusSimulation.Run(async sim =>
        {
            await sim.AdvanceAsync(TimeSpan.FromSeconds(1));
            Check(sim.Process("a").System);
        });

        static void Check(ActorSystem system)
        {
            var refused = Assert.Throws<ConsensusConfigurationException>(() => AtomicCommit.Get(system));
            Assert.Matches($"^(?!.*contact-points).*{nameof(ConsensusTestCluster)}", refused.Message);
        }
    }

    private static void ShareAll(RoleName role, AkkaConfigurationBuilder akka) =>
        akka.AddHocon(Docs.DocsSpec.Page("docs/guides/testing.md").Split("```hocon")[1].Split("```")[0], HoconAddMode.Prepend);

    private static async Task<long> DepositAsync(ActorSystem system, IActorRef account)
    {
        var deposit = AtomicCommit.Get(system).Begin();
        deposit.Enlist(account, new Samples.Deposit(1));
        return Assert.IsType<Committed>(await deposit.ExecuteAsync(Patience)).ResultOf<Samples.Balance>(0).Amount;
    }

    private static Task<ConsensusTestCluster> StartAsync(Action<RoleName, AkkaConfigurationBuilder>? configure = null) =>
        ConsensusTestCluster.StartAsync(new() { Voters = 1, ConfigureAkka = configure });

    private static IActorRef Start(ConsensusTestCluster cluster, int node = 0) => cluster[cluster.Roles[node]].System.ActorOf<Letters>();

    private sealed class Letters : ReceivePersistentActor
    {
        private readonly List<string> _letters = [];
        private IActorRef _caller = ActorRefs.Nobody;

        public Letters()
        {
            Recover<SnapshotOffer>(offer => Apply(offer.Snapshot));
            Recover<List<string>>(Apply);
            Command<SaveSnapshotSuccess>(_ => DeleteMessages(long.MaxValue));
            Command<DeleteMessagesSuccess>(deleted => _caller.Tell(deleted));
            CommandAny(message =>
            {
                _caller = Sender;
                if (message is "read")
                    Sender.Tell(string.Concat(_letters));
                else if (message is "compact")
                    SaveSnapshot(_letters);
                else
                    Persist(message, Apply);
            });
        }

        public override string PersistenceId => "letters";

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => _caller.Tell("failed");

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => _caller.Tell("rejected");

        private void Apply(object stored)
        {
            _letters.AddRange((stored is Tagged tagged ? tagged.Payload : stored) as List<string> ?? []);
            _caller.Tell("stored");
        }
    }
}
