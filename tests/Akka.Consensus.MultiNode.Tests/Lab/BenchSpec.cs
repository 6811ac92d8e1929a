using System.Text.Json;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Lab;

/// <summary>Small runs of the benchmarks: they complete and report their counts.</summary>
[Trait("Tier", "gate")]
public sealed class BenchSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    [Fact(DisplayName = "bench locks should measure pairs on one hot lock")]
    public async Task Bench_locks_should_measure_one_hot_lock()
    {
        var ended = await shared.Cluster.RunAsync("bench", "locks", "--clients", "4", "--pairs", "100", "--hot", "--json");

        var result = Result(ended);
        Assert.Equal((100, 0), (result.GetProperty("pairs").GetInt64(), result.GetProperty("errors").GetInt64()));
    }

    [Fact(DisplayName = "bench locks should notice a rate that still rises, and not take noise for it")]
    public void Bench_locks_should_notice_a_rising_rate()
    {
        Assert.True(Cli.Lab.Bench.PairBench.IsRising([[9, 7, 5, 5], [8, 6, 5, 5]]));
        Assert.False(Cli.Lab.Bench.PairBench.IsRising([[6, 5, 5, 5], [5, 5, 6, 4]]));
    }

    [Fact(DisplayName = "bench locks --breakdown should show each stage of a command")]
    [Trait("Tier", "long")]
    public async Task Bench_locks_should_show_each_stage()
    {
        // If the leader changes during the run, its samples are lost.
        await using var cluster = await RealCluster.StartNodesAsync(nodes: 1);

        var ended = await cluster.RunAsync("bench", "locks", "--clients", "1", "--pairs", "20", "--breakdown", "--json");

        Assert.Equal(["to the leader and back", "queue", "journal", "quorum", "apply"],
            Result(ended).GetProperty("breakdown").EnumerateArray().Select(s => s.GetProperty("stage").GetString()));
    }

    [Fact(DisplayName = "bench capacity should hold the requested number of locks")]
    [Trait("Tier", "long")]
    public async Task Bench_capacity_should_hold_as_many_locks()
    {
        var ended = await Tool.RunLongAsync(["bench", "capacity", "--locks", "1000", "--sessions", "5", "--json"]);

        var result = Result(ended);
        Assert.Equal((1000, 5), (result.GetProperty("locks").GetInt32(), result.GetProperty("sessions").GetInt32()));
        Assert.Equal(0, result.GetProperty("full").GetProperty("errors").GetInt64());
    }

    [Fact(DisplayName = "bench transactions should measure each protocol")]
    [Trait("Tier", "long")]
    public async Task Bench_transactions_should_measure_each_protocol()
    {
        var ended = await Tool.RunLongAsync(["bench", "transactions", "--seconds", "1", "--json"]);

        var figures = Result(ended).GetProperty("figures").EnumerateArray().ToList();
        Assert.All(["2pc", "3pc", "paxos-commit"],
            p => Assert.Contains(figures, f => f.GetProperty("protocol").GetString()!.StartsWith(p, StringComparison.Ordinal)));
        Assert.All(figures, f => Assert.True(f.GetProperty("transactions").GetInt64() > 0, $"{f}"));
    }

    private static JsonElement Result(Ended ended)
    {
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return JsonElement.Parse(ended.Output);
    }
}
