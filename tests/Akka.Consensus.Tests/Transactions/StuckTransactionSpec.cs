using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Tests.Telemetry;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>What an operator sees of transactions and participants that make no progress.</summary>
/// <remarks>Its group has a name of its own, so it can record metrics while other specs run.</remarks>
[StartsEarly]
public sealed class StuckTransactionSpec : ClusteredHosts
{
    private const string Settings = "akka.consensus { group = stuck, transactions.stuck-after = 200ms }";
    private const string Oldest = "akka.consensus.transaction.oldest";

    [Fact]
    public async Task An_unfinished_transaction_should_show_in_health_and_metrics_until_it_ends()
    {
        using var recording = new Recording("stuck", hasActivities: false);
        var (voter, member) = await StartBothAsync(Settings);
        var participant = member.System().ActorOf(Props.Create<SlowToFinish>(), "slow");
        var transaction = AtomicCommit.Get(member.System()).Begin(new() { Id = "order-7" });
        transaction.Enlist(participant, "work");
        Assert.Equal(new Committed(), await transaction.CommitAsync(Patience));

        await UntilAsync(async () => (await SummaryAsync(member)).Problems.Count(NamesIt) == 2);
        var (checks, ofMember) = (await ChecksAsync(voter), await ChecksAsync(member));
        Assert.Equal(HealthStatus.Degraded, checks[SessionHealthCheck.Name].Status);
        Assert.Equal(HealthStatus.Healthy, checks[QuorumHealthCheck.Name].Status);
        Assert.True(NamesIt(ofMember[SessionHealthCheck.Name].Description!));
        Assert.Equal(1, recording.Sum("akka.consensus.transactions", "outcome", "committed"));
        Assert.Equal(1, recording.Count("akka.consensus.transaction.duration", "outcome", "committed"));
        Assert.Equal(2, recording.Ask(Oldest).Count(age => age > 0));

        await UntilAsync(() => ActiveTransactions.Get(member.System()).List() is [{ State: "finishing" }]);
        participant.Tell(transaction.Id);

        await UntilAsync(async () => recording.Ask(Oldest) is [0, 0] && !(await SummaryAsync(member)).Problems.Any(NamesIt));
        Assert.Equal(HealthStatus.Healthy, (await ChecksAsync(voter))[SessionHealthCheck.Name].Status);

        static bool NamesIt(string problem) => problem.Contains("order-7", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_problem_of_a_participant_on_a_member_without_a_node_should_show_in_the_status()
    {
        const string Problem = "The account cannot recover.";
        var (_, member) = await StartBothAsync($"{Settings}\nakka.consensus.group-key = \"a key of the group\"");

        ParticipantProblems.Of(member.System()).Report(Problem, degrades: true);
        await UntilAsync(async () => await SummaryAsync(member) is { IsHealthy: false, Problems: [var shown] }
            && shown == $"On {ClusterOf(member).SelfAddress}: {Problem}");

        ParticipantProblems.Of(member.System()).Resolve(Problem);
        await UntilAsync(async () => (await SummaryAsync(member)).IsHealthy);
    }

    [Fact]
    public void A_transaction_that_a_coordinator_drops_undecided_should_keep_its_age()
    {
        var transaction = new Transaction(new("t"), 1, CommitProtocol.TwoPhase, new("lost"), ["p"], [], 1);
        var ages = new CoordinatorAges();
        foreach (var now in new[] { TimeSpan.Zero, TimeSpan.FromSeconds(31), TimeSpan.FromSeconds(62) })
        {
            var resolver = new Resolver(new("self"), transaction, new CommitSettings());
            resolver.Begin(now, [], TimeSpan.Zero, new());

            Assert.Equal(TimeSpan.Zero, Assert.Single(ages.Update(now, [resolver])).Since);
            Assert.Empty(ages.Update(now + TimeSpan.FromSeconds(30), []));
        }
    }

    private static async Task<GroupSummary> SummaryAsync(IHost host) =>
        (await new ConsensusInspector(ReplicatedLocks.Get(host.System())).GetSummaryAsync()).Value;

    private static async Task<IReadOnlyDictionary<string, HealthReportEntry>> ChecksAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries;

    private async Task<(IHost Voter, IHost Member)> StartBothAsync(string hocon)
    {
        var (voter, member) = (await StartAsync(hocon: hocon), await StartAsync(hocon: hocon));
        await UntilUpAsync(voter, member);
        await UntilAsync(async () => (await SummaryAsync(member)).IsHealthy);
        return (voter, member);
    }

    /// <summary>Finishes a transaction when it receives its id.</summary>
    private sealed class SlowToFinish : ParticipantActor
    {
        public override string PersistenceId => "slow";

        protected override void Prepare(TransactionId id, object operation) => CastVote(id, Vote.Yes);

        protected override void Finish(TransactionId id, object operation, Decision decision)
        {
        }

        protected override void OnMessage(object message) => Finished((TransactionId)message);
    }
}
