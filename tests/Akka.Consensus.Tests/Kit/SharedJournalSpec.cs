using Akka.Actor;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>The application's persistence in a <see cref="ConsensusTestCluster"/>.</summary>
public sealed class SharedJournalSpec
{
    [Fact]
    public async Task Events_and_snapshots_should_be_serialized_and_outlive_their_node_in_its_own_cluster_only()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new() { Voters = 1, NonVoters = 1 });
        await using var other = await StartAsync();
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
        await using var cluster = await StartAsync();
        var (outdated, present) = (Start(cluster), Start(cluster));
        await outdated.Ask("read", Patience);
        await present.Ask(new List<string> { "a" }, Patience);

        Assert.Equal("failed", await outdated.Ask(new List<string> { "b" }, Patience));
        Assert.Equal("rejected", await present.Ask(Stream.Null, Patience));
        Assert.Equal("a", await Start(cluster).Ask("read", Patience));
    }

    [Theory]
    [InlineData("journal.plugin = akka.persistence.journal.inmem", HoconAddMode.Prepend, "inmem", "local")]
    [InlineData("journal.plugin = akka.persistence.journal.inmem", HoconAddMode.Append, "inmem", "local")]
    [InlineData("journal.inmem.replay-filter.mode = off", HoconAddMode.Prepend, "inmem", "local")]
    [InlineData("snapshot-store.plugin = akka.persistence.snapshot-store.inmem", HoconAddMode.Append, "test-cluster", "inmem")]
    public async Task The_plugins_of_the_application_should_stay(string setting, HoconAddMode mode, string journal, string snapshots)
    {
        await using var cluster = await StartAsync((_, akka) => akka.AddHocon($"akka.persistence.{setting}", mode));
        var config = cluster[cluster.Roles[0]].System.Settings.Config;

        Assert.Equal($"akka.persistence.journal.{journal}", config.GetString("akka.persistence.journal.plugin"));
        Assert.Equal($"akka.persistence.snapshot-store.{snapshots}", config.GetString("akka.persistence.snapshot-store.plugin"));
    }

    [Fact]
    public async Task A_transaction_in_a_local_system_or_a_simulation_should_point_to_the_test_cluster()
    {
        using var local = ActorSystem.Create("local", "akka.loglevel = OFF");
        Assert.Equal(0, await local.ActorOf(Props.Create<Manual.Samples.Account>("ada")).Ask<long>("balance", Patience));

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
            _letters.AddRange((List<string>)(stored is Tagged tagged ? tagged.Payload : stored));
            _caller.Tell("stored");
        }
    }
}
