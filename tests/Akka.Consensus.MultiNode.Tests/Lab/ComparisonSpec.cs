using Akka.Consensus.Checkers;
using Akka.Consensus.Cli.Lab.Compare;
using Xunit;
using Access = Akka.Consensus.Checkers.Access;

namespace Akka.Consensus.MultiNode.Tests.Lab;

/// <summary>How <c>compare</c> judges its measurements, tested on figures with known verdicts.</summary>
public sealed class ComparisonSpec
{
    private const int Copies = 3;
    private static readonly TimeSpan Lost = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan Observed = TimeSpan.FromSeconds(4);
    private static readonly Strategy Paxos = Strategy.All.Single(s => s.Word == "paxos");
    private static readonly Strategy Backups = Strategy.All.Single(s => s.Word == "backups");

    [Theory(DisplayName = "Acknowledging a write before it is replicated should change the data loss cell")]
    [InlineData(0, "none")]
    [InlineData(5, "some")]
    [InlineData(2000, "lots")]
    public void Acknowledging_too_early_should_change_the_cell(int shippedMillisecondsLater, string verdict)
    {
        // One write per millisecond before the failure. Writes that were not replicated by then are lost.
        var writes = Enumerable.Range(1, 3000).Select(i => new AcknowledgedWrite($"{i}", Lost - TimeSpan.FromMilliseconds(i))).ToList();
        var found = writes.ToDictionary(w => w.Key, w => w.At + TimeSpan.FromMilliseconds(shippedMillisecondsLater) < Lost);

        var cell = CellOf(Property.DataLoss, new(Paxos) { Loss = KeptWrites.Compare(writes, found, Lost) });

        Assert.Equal((verdict, verdict == "none"), (cell.Measured, cell.Agrees));
        Assert.Equal(cell.Agrees, cell.Reason is null);
    }

    [Theory(DisplayName = "Consistency should be strong only if linearizable, and weak if copies diverge or much was rolled back")]
    [InlineData("strong", HeldLevel.Linearizable, true, 0)]
    [InlineData("eventual", HeldLevel.Sequential, true, 0)]
    [InlineData("eventual", HeldLevel.None, true, 50)]
    [InlineData("weak", HeldLevel.Causal, false, 0)]
    [InlineData("weak", HeldLevel.None, true, 2500)]
    internal void Consistency_should_be_judged_by_the_history(string verdict, HeldLevel held, bool isSettled, int undoneMilliseconds) =>
        Assert.Equal(verdict, CellOf(Property.Consistency, new(Paxos)
        {
            Consistency = new(held, 100, [], isSettled, TimeSpan.FromMilliseconds(undoneMilliseconds)),
        }).Measured);

    [Fact(DisplayName = "A history should be classified by the strongest model that it satisfies")]
    public void A_history_should_be_of_the_strongest_model_that_it_fits()
    {
        Operation<Access<string, long>> first = new(1, Access.Write("a", 1L), 0, 10);
        Operation<Access<string, long>> second = new(1, Access.Write("a", 2L), 20, 30);

        Assert.Equal(HeldLevel.Linearizable, ConsistencyCheck.Judge([first, second, Read(2, "a", 2, at: 40)]));
        Assert.Equal(HeldLevel.Sequential, ConsistencyCheck.Judge([first, second, Read(2, "a", 1, at: 40)]));
        Assert.Equal(HeldLevel.Causal, ConsistencyCheck.Judge(
        [
            new(1, Access.Write("a", 1L), 0, 10), new(2, Access.Write("a", 2L), 0, 10),
            Read(3, "a", 1, at: 20), Read(3, "a", 2, at: 30), Read(4, "a", 2, at: 20), Read(4, "a", 1, at: 30),
        ]));
        Assert.Equal(HeldLevel.None, ConsistencyCheck.Judge([first, second, Read(1, "a", 1, at: 40)]));
    }

    [Fact(DisplayName = "A stale read's age should count from the first write that definitely followed the value that it read")]
    public void A_stale_read_should_have_an_age()
    {
        Operation<Access<string, long>>[] history =
        [
            new(1, Access.Write("a", 1L), 0, 10), new(1, Access.Write("a", 2L), 20, 30), new(1, Access.Write("a", 3L), 40, 50),
            Read(2, "a", 1, at: 100), Read(2, "a", 3, at: 110), Read(2, "a", 0, at: 120), Read(2, "b", 0, at: 130),
        ];

        Assert.Equal([70, 110], ConsistencyCheck.FindStaleness(history).Select(age => age.Ticks));
    }

    [Theory(DisplayName = "Transactions should be rated full only if totals are correct with clients on all copies")]
    [InlineData("full", 0, 0)]
    [InlineData("local", 0, 1)]
    [InlineData("none", 1, 1)]
    public void Transactions_should_be_judged_by_their_audits(string verdict, int wrongAtOne, int wrongAtAll) =>
        Assert.Equal(verdict, CellOf(Property.Transactions, new(Paxos)
        {
            Transactions = new(null, new(10, 5, wrongAtOne), new(10, 5, wrongAtAll)),
        }).Measured);

    [Fact(DisplayName = "A strategy that refuses transactions should be rated none")]
    public void A_strategy_that_refuses_transactions_should_have_none() =>
        Assert.Equal("none", CellOf(Property.Transactions, new(Backups) { Transactions = new("it has none", null, null) }).Measured);

    [Theory(DisplayName = "Failover should count only requests that were sent after the failure and succeeded in time")]
    [InlineData("down", -5, 1, -5, 1)]
    [InlineData("read only", 0, 5, 10, 5000)]
    [InlineData("read/write", 0, 5, 10, 1300)]
    public void Failover_should_be_judged_by_what_succeeded(string verdict, int readSent, int readDone, int writeSent, int writeDone)
    {
        Success[] successes = [SuccessAt(false, readSent, readDone), SuccessAt(true, writeSent, writeDone)];

        var failover = FailoverTimeline.Since(successes, Lost, Observed);

        Assert.Equal(verdict, CellOf(Property.Failover, new(Paxos) { Failover = failover }).Measured);
    }

    [Fact(DisplayName = "Latency and throughput should be rated relative to the best strategy of the run")]
    public void Latency_and_throughput_should_be_judged_by_the_best()
    {
        Measurement[] all = [Speed(Backups, 1.0, 1000), Speed(Paxos, 4.8, 200)];

        var cells = CellVerdicts.Of(all, Copies).Where(c => c.Property is Property.Latency or Property.Throughput);

        Assert.Equal(["low", "high", "high", "medium"], cells.Select(c => c.Measured));
        Assert.All(cells, c => Assert.True(c.Agrees));
    }

    [Fact(DisplayName = "With a delay, the reason for a low throughput should be the wait for other copies, and the page should name it")]
    public void A_delay_should_be_named()
    {
        Measurement[] all = [Speed(Backups, 1.0, 10_000), Speed(Paxos, 62, 700)];
        var plan = new ComparePlan(Strategy.InBarrettsTable, Copies, Observed, false) { Delay = TimeSpan.FromMilliseconds(30) };

        var cells = CellVerdicts.Of(all, Copies, isDelayed: true);

        var reason = Assert.Single(cells, c => c.Reason is not null).Reason;
        Assert.StartsWith("a write waits for another copy", reason, StringComparison.Ordinal);
        Assert.Contains("a message takes 30ms", ComparisonPage.Of(all, cells, Bands.Of(all, Copies), plan), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A single strategy should be rated neither high nor low")]
    public void A_single_strategy_should_be_neither_high_nor_low()
    {
        var cell = CellOf(Property.Latency, Speed(Paxos, 3.0, 300));

        Assert.Equal(("alone", null), (cell.Measured, cell.Agrees));
    }

    [Fact(DisplayName = "A blocked write should not count as lost")]
    public void A_write_that_is_blocked_should_not_count_as_gone()
    {
        AcknowledgedWrite[] writes = [new("blocked", Lost), new("there", Lost)];

        var loss = KeptWrites.Compare(writes, new Dictionary<string, bool> { ["there"] = true }, Lost);

        Assert.Equal((0, 1), (loss.Gone, loss.Blocked));
    }

    [Fact(DisplayName = "An unmeasured cell should neither agree with Barrett's table nor contradict it")]
    public void What_was_not_measured_should_not_be_judged() =>
        Assert.All(CellVerdicts.Of([new Measurement(Paxos)], Copies), c =>
            Assert.Equal((null, null, null), (c.Measured, c.Agrees, c.Reason)));

    [Fact(DisplayName = "The report page should have a cell for each strategy and property, and escape its texts")]
    public void The_page_should_have_each_cell()
    {
        Measurement[] all =
        [
            Speed(Backups, 1.0, 1000),
            Speed(Paxos, 3.0, 300) with { Failover = FailoverTimeline.Since([SuccessAt(true, 1, 2)], Lost, Observed) },
        ];

        var cells = CellVerdicts.Of(all, Copies).Select(c => c with { Figures = "<script>" }).ToList();

        var page = ComparisonPage.Of(all, cells, Bands.Of(all, Copies), new(Strategy.InBarrettsTable, Copies, Observed, false));

        Assert.Equal(cells.Count, page.Split("<td").Length - 1);
        Assert.DoesNotContain("<script", page, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("&lt;script&gt;", page, StringComparison.Ordinal);
    }

    private static Cell CellOf(Property property, Measurement measurement) =>
        CellVerdicts.Of([measurement], Copies).Single(c => c.Property == property);

    private static Measurement Speed(Strategy strategy, double milliseconds, double perSecond) => new(strategy)
    {
        Latency = new([milliseconds]),
        Throughput = [new(1, 2 * perSecond), new(Copies, perSecond)],
    };

    private static Success SuccessAt(bool isWrite, int sent, int done) =>
        new(isWrite, Lost + TimeSpan.FromMilliseconds(sent), Lost + TimeSpan.FromMilliseconds(done));

    private static Operation<Access<string, long>> Read(int process, string key, long value, long at) =>
        new(process, Access.Read(key, value), at, at + 5);
}
