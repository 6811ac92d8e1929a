using Akka.Actor;
using Akka.Consensus.TestKit;
using Akka.Consensus.Tests.Transactions;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Telemetry;

/// <summary>What an operator sees of transactions that are refused for overload.</summary>
[Collection(nameof(Recording))]
public sealed class OverloadReportSpec
{
    [Fact]
    public async Task Calls_that_get_no_turn_should_be_counted_and_logged_once_and_a_cancelled_attempt_should_keep_its_slot()
    {
        // One call runs for each participant. With this retry interval, it keeps its place for the whole test.
        const string Settings = "akka.consensus.transactions { max-concurrent = 4, retry-interval = 10s, suspicion-timeout = 40s }";
        using var recording = new Recording("default");
        await using var cluster = await ConsensusTestCluster.StartAsync(new()
        {
            Voters = 1,
            ConfigureAkka = (_, akka) => akka.AddHocon(Settings, HoconAddMode.Prepend),
        });
        var system = cluster[cluster.Roles[0]].System;
        var warnings = new RecordedLog(system).Warnings;
        var gate = system.ActorOf(Props.Create<Gate>("busy"));
        using var cancellation = new CancellationTokenSource();
        var first = Begin("first").ExecuteAsync(Patience, cancellation.Token);
        await UntilAsync(() => ActiveTransactions.Get(system).List().Count > 0);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        var calls = Enumerable.Range(0, 5).Select(i => Begin($"{i}")).ToList();
        var outcomes = await Task.WhenAll(calls.Select(call => call.ExecuteAsync(TimeSpan.FromMilliseconds(100))));

        Assert.All(outcomes, outcome => Assert.Equal(AbortKind.Overloaded, Assert.IsType<Aborted>(outcome).Kind));
        Assert.All(calls, call => Assert.Null(call.Begun));
        Assert.Equal(5, recording.Sum("akka.consensus.transactions.overloaded"));
        Assert.Single(warnings, warning => warning.Contains("refused for overload", StringComparison.Ordinal));

        IAtomicTransaction Begin(string id)
        {
            var transaction = AtomicCommit.Get(system).Begin(new() { Id = id });
            transaction.Enlist(gate, "work");
            return transaction;
        }
    }
}
