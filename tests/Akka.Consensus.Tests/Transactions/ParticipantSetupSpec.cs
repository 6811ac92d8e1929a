using Akka.Actor;
using Akka.Consensus.Inspection;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>What the application's configuration means for its participants.</summary>
public sealed class ParticipantSetupSpec : ClusteredHosts
{
    private static readonly Rules<long> Sum = new(0, (sum, move) => sum + move.Amount, sum => sum);

    private ActorSystem _system = null!;

    private string Problems => string.Join('\n', ParticipantProblems.Of(_system).Degrading);

    [Theory]
    [InlineData(typeof(MemoryJournal), "", "loses its events when the process stops")]
    [InlineData(typeof(OtherJournal), "Data Source=shop;Mode = Memory;Cache=Shared", "loses its events when the process stops")]
    [InlineData(typeof(OtherJournal), "Data Source=:memory:", "loses its events when the process stops")]
    [InlineData(typeof(RedisJournal), "", "accepts a repeated sequence number")]
    public async Task An_unfit_journal_should_be_refused(Type journal, string connection, string cause)
    {
        AcceptsInMemoryJournal = false;
        await UseAsync($$"""
            akka.persistence.journal.inmem { class = "{{journal.AssemblyQualifiedName}}", connection-string = "{{connection}}" }
            """);
        var (entity, resource) = (_system.ActorOf(Sum.PropsOf("ada")), _system.ActorOf(Props.Create<Gate>("gate")));

        foreach (var participant in new[] { entity, resource })
        {
            var transaction = AtomicCommit.Get(_system).Begin();
            transaction.Enlist(participant, new Move("a", 1));
            Assert.Matches(cause, Assert.IsType<Aborted>(await transaction.ExecuteAsync(Patience)).Reason);
        }

        Assert.Matches(cause, await entity.Ask<string>(new Move("a", 1), Patience));
        Assert.Matches(cause, Problems);
        Assert.False(ParticipantProblems.IsNotice(Problems));
    }

    [Fact]
    public async Task In_development_the_in_memory_journal_should_be_a_notice_in_the_status()
    {
        AcceptsInMemoryJournal = false;
        await UseAsync("akka.consensus { development = on, transactions.stuck-after = 200ms }");
        await using var held = await ReplicatedLocks.Get(_system).Get("is it up").AcquireAsync(Patience);
        await ChangeAsync(Sum);

        await UntilAsync(async () => (await new ConsensusInspector(ReplicatedLocks.Get(_system)).GetSummaryAsync()).Value
            is { IsHealthy: true } summary && summary.Notices.Any(line => line.Contains("in-memory journal", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_event_adapter_for_an_operation_should_be_reported()
    {
        await UseAsync($$"""
            akka.persistence.journal.inmem {
              event-adapters.own = "{{typeof(Upcaster).AssemblyQualifiedName}}"
              event-adapter-bindings { "{{typeof(Move).AssemblyQualifiedName}}" = own }
            }
            """);

        await ChangeAsync(Sum);

        Assert.Matches("The event adapter for Move", await _system.ActorOf(Sum.PropsOf("ada")).Ask<string>(new Move("a", 1), Patience));
        Assert.Matches("ada may have a wrong state", Problems);
    }

    [Fact]
    public void Two_events_with_one_number_should_be_reported()
    {
        var check = new Akka.Consensus.Transactions.ReplayCheck(new("ada", new(), isOneJournal: true));

        check.Replayed(1, new Core.AtomicCommit.ParticipantStarted(), isInSnapshot: false);
        check.Replayed(1, new Core.AtomicCommit.ParticipantStarted(), isInSnapshot: false);

        Assert.Matches("two events with the number 1", check.Duplicate);
    }

    [Fact]
    public async Task A_deletion_without_a_snapshot_store_should_be_refused()
    {
        await UseAsync("");

        (await ChangeAsync(Sum)).Tell(new Action<Entity<long>, IActorContext>((entity, _) => entity.DeleteMessages(1)));

        await UntilAsync(() => Warnings.Any(line => line.Contains("ada has not deleted its events", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_deletion_through_the_base_class_without_a_snapshot_store_should_be_reported_immediately()
    {
        await UseAsync("");

        (await ChangeAsync(Sum)).Tell(new Action<Entity<long>, IActorContext>((entity, _) => ((Eventsourced)entity).DeleteMessages(1)));

        await UntilAsync(() => Problems.Contains("Remove the call of DeleteMessages", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Many_elements_should_cause_a_warning()
    {
        await UseAsync("");

        await ChangeAsync(new Rules<object>(Enumerable.Range(0, 1001).ToDictionary(i => i), (s, _) => s, _ => 0));

        await UntilAsync(() => Warnings.Any(line => line.Contains("copies more than 1000", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_setting_should_turn_the_copies_off()
    {
        await UseAsync("akka.consensus.transactions.copy-mutable-state = off");
        var seen = new HashSet<long[]>();

        await ChangeAsync(new Rules<long[]>([1], (state, _) => state, _ => 0) { Check = state => seen.Add(state) });

        Assert.Single(seen);
    }

    private async Task UseAsync(string hocon) => _system = (await StartAsync(hocon: hocon)).System();

    private async Task<IActorRef> ChangeAsync<T>(Rules<T> rules)
    {
        var entity = _system.ActorOf(rules.PropsOf("ada"));
        Assert.Equal("done", await entity.Ask<string>(new Move("a", 1), Patience));
        return entity;
    }

    private sealed class Upcaster : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(new PayIn("", ((Move)evt).Amount));
    }

    /// <summary>The plugin is recognized by the name of its class.</summary>
    private sealed class RedisJournal : MemoryJournal;

    private sealed class OtherJournal : MemoryJournal;
}
