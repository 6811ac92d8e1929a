using System.Data.Common;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Persistence;
using Xunit;
using Subject = Akka.Consensus.Transactions.Runtime.ParticipantCondition.Subject;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Which failures of a journal are blamed on the entity, and who learns of them.</summary>
public sealed class ParticipantConditionsSpec : TestBed
{
    private const string Carol = "singleton:/user/carol";

    [Theory]
    [InlineData("22021", false, 1, true)]
    [InlineData("22001", true, 2, false)]
    [InlineData("22001", true, 3, true)]
    [InlineData("23505", true, 3, false)]
    [InlineData("57P01", false, 3, false)]
    [InlineData(null, false, 3, false)]
    public async Task Only_refused_data_should_count_as_a_lasting_failure(string? state, bool isWrite, int times, bool isLasting)
    {
        var cause = new AggregateException(new SqlFailure(state));

        var (conditions, reports) = await StartAsync();
        for (var i = 0; i < times; i++)
        {
            reports.Succeeded(isWrite: false);
            (isWrite ? reports.ReportFailedWrite : (Action<Exception>)reports.ReportFailure)(cause);
        }

        Assert.Equal(isLasting, conditions.FindLasting(Carol) is not null);
        reports.Succeeded(isWrite: true);
        Assert.Null(conditions.FindLasting(Carol));
    }

    [Theory]
    [InlineData(false, "cannot recover, because its journal or snapshot store is unavailable")]
    [InlineData(true, "cannot write to its journal")]
    public async Task Health_and_the_list_should_give_the_same_cause_for_an_outage_and_calls_should_wait(bool isWrite, string symptom)
    {
        var (conditions, reports) = await StartAsync();
        var fail = isWrite ? reports.ReportFailedWrite : (Action<Exception>)reports.ReportFailure;

        fail(new SqlFailure("57P01"));
        Assert.Equal(isWrite, conditions.Problems is []);
        fail(new Pattern.OpenCircuitException("The breaker is open.", new SqlFailure("57P01")));

        var cause = $"{symptom}. SqlFailure: The database has refused.";
        Assert.Equal([new(Carol, cause) { IsOfJournal = true }], conditions.ListBlocking(8));
        Assert.Equal([$"The participant carol {cause}"], conditions.Problems);
        Assert.Null(conditions.FindLasting(Carol));

        reports.RecoveredSoundly();
        reports.Succeeded(isWrite: false);
        Assert.Equal(isWrite, conditions.Problems is [_]);
        reports.Succeeded(isWrite: true);
        Assert.Equal((0, 0), (conditions.Problems.Count, conditions.ListBlocking(8).Count));
    }

    [Fact]
    public async Task A_journal_that_hangs_should_be_named_before_it_fails()
    {
        var (conditions, reports) = await StartAsync();

        reports.AwaitsJournal(isWrite: false);

        await UntilAsync(() => conditions.ListBlocking(8) is [{ Name: Carol, Cause: "is still recovering from its journal" }]);
        reports.Stopped();
        Assert.Empty(conditions.ListBlocking(8));
    }

    [Fact]
    public async Task Thousands_of_entities_should_take_a_few_lines_and_hide_no_other_type()
    {
        var (conditions, reports) = await StartAsync();
        for (var i = 0; i < 3000; i++)
        {
            conditions.Report(new($"entity:{(i == 2500 ? "stock" : "wallet")}/{i}", Subject.State, ActorRefs.Nobody)
            {
                PersistenceId = $"{i}",
                Cause = "cannot recover.",
                Problem = "It failed.",
            });
        }

        reports.ReportSilence("refuses to start.");

        Assert.StartsWith("At least 1000 participants", Assert.Single(conditions.Problems.Skip(3)), StringComparison.Ordinal);
        Assert.Equal(["entity:wallet/2999", "entity:stock/2500", Carol], conditions.ListBlocking(3).Select(fault => fault.Name));
    }

    [Fact]
    public void An_open_circuit_breaker_should_not_blame_an_entity_for_the_data_of_another()
    {
        var open = new Pattern.OpenCircuitException("The breaker is open.", new SqlFailure("22021"));

        Assert.False(ParticipantFailures.IsAboutData(open));
        Assert.False(ParticipantFailures.IsAboutData(new AggregateException(open)));
    }

    private async Task<(ParticipantConditions, ParticipantReports)> StartAsync()
    {
        var system = StartSystem("conditions", Silent);
        return (ParticipantConditions.Of(system), await system.ActorOf(Props.Create<Reporter>()).Ask<ParticipantReports>("", Patience));
    }

    private sealed class Reporter : UntypedActor, IPersistentIdentity
    {
        public string PersistenceId => "carol";

        public string JournalPluginId => "";

        public string SnapshotPluginId => "";

        protected override void OnReceive(object message) => Sender.Tell(
            new ParticipantReports(Context, this, new ParticipantRole(Carol, new(), true) { StableName = Carol }, NoLogger.Instance));
    }

    internal sealed class SqlFailure(string? state) : DbException("The database has refused.")
    {
        public override string? SqlState => state;
    }
}
