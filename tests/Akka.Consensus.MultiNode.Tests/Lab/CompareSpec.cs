using System.Text.Json;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Compare;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Lab;

/// <summary><c>akka-consensus compare</c>, with all strategies of Barrett's table, for a few seconds each.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class CompareSpec
{
    // A phase in which the machine stands still measures nothing.
    private const string Seconds = "5";

    [Fact(DisplayName = "compare should measure every cell of the table, and write a page")]
    public async Task Compare_should_measure_every_cell()
    {
        var page = Path.GetTempFileName();
        try
        {
            var ended = await Tool.RunLongAsync(["compare", "--seconds", Seconds, "--json", "--report", page]);

            Assert.True(ended.ExitCode == 0, ended.ToString());
            var result = JsonElement.Parse(ended.Output);
            Assert.True(result.GetProperty("complete").GetBoolean());
            var cells = result.GetProperty("cells").EnumerateArray().ToList();
            Assert.Equal(30, cells.Count);
            Assert.All(cells, c => Assert.NotNull(c.GetProperty("measured").GetString()));
            Assert.Equal(Verdicts.None, OfPaxos(ended, "data loss"));
            Assert.Contains("<table", await File.ReadAllTextAsync(page), StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(page);
        }
    }

    [Fact(DisplayName = "With a delay between the copies, Paxos should have high latency, and still lose nothing")]
    public async Task With_a_delay_Paxos_should_have_high_latency()
    {
        var ended = await Tool.RunLongAsync(
            ["compare", "--seconds", Seconds, "--json", "--delay", "100ms", "--strategies", "master-slave,paxos"]);

        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.Equal(100, JsonElement.Parse(ended.Output).GetProperty("delayMs").GetDouble());
        Assert.Equal((Verdicts.High, Verdicts.None), (OfPaxos(ended, "latency"), OfPaxos(ended, "data loss")));
    }

    private static string? OfPaxos(Ended ended, string property) =>
        JsonElement.Parse(ended.Output).GetProperty("cells").Deserialize<CellJson[]>(JsonSerializerOptions.Web)!
            .Single(c => c.Strategy == "paxos" && c.Property == property).Measured;
}
