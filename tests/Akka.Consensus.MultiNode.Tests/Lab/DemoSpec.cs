using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Lab;

/// <summary><c>akka-consensus demo</c> must report success when the run is correct, and failure when it is not.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "gate")]
public sealed partial class DemoSpec
{
    [Fact(DisplayName = "The demo should find every figure right, and exit with 0")]
    public async Task The_demo_should_end_with_a_verdict()
    {
        var ended = await Tool.RunLongAsync(["demo", "--json"]);

        var result = JsonElement.Parse(ended.Output);
        var figures = result.GetProperty("figures").EnumerateArray().ToDictionary(f => f.GetProperty("name").GetString()!,
            f => (Value: f.GetProperty("value").GetInt64(), Right: f.GetProperty("right").GetBoolean()));
        Assert.True(ended.ExitCode == 0 && result.GetProperty("right").GetBoolean(), $"{ended}");
        Assert.All(figures, f => Assert.True(f.Value.Right, f.ToString()));
        Assert.True(figures["grants"].Value > 0);
        Assert.Equal((8, 2, 0), (figures["workers served"].Value, figures["leader kills"].Value, figures["owners that overlapped"].Value));
    }

    [Fact(DisplayName = "The demo should fail when two owners overlap in their shared file")]
    [Trait("Tier", "long")]
    public async Task The_demo_should_fail_when_two_owners_overlap()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
        var demo = Tool.Start(["demo", "--seconds", "12", "--data", folder]);

        // Write to the file without holding the lock, so that the checker sees an overlap that the lock service did not cause.
        var file = await FirstSharedFileAsync(folder);
        await File.AppendAllLinesAsync(file, ["enter intruder 1 1", "enter other-intruder 1 1"]);
        var ended = await Tool.EndAsync(demo, Tool.LongWork);

        Assert.Equal(1, ended.ExitCode);
        Assert.Matches(OverlapFound(), ended.Output);
        Directory.Delete(folder, recursive: true);
    }

    [Fact(DisplayName = "The demo should kill the second leader only when the first is back")]
    public async Task The_demo_should_wait_for_a_slow_restart()
    {
        var demo = Tool.Start(["demo", "--seconds", "12"]);
        var restarted = await RestartedProcessAsync(demo);

        Tool.Signal(restarted, "STOP");
        var whileAway = await NextLineAsync(demo, "waiting for", "killed");
        Tool.Signal(restarted, "CONT");
        var afterwards = await NextLineAsync(demo, "is back", "killed");
        var ended = await Tool.EndAsync(demo, Tool.LongWork);

        Assert.Contains("to vote again", whileAway, StringComparison.Ordinal);
        Assert.EndsWith("is back", afterwards, StringComparison.Ordinal);
        Assert.True(ended.ExitCode == 0, $"{ended}");
    }

    [Fact(DisplayName = "The demo should fail, and name the node, when a killed node does not return")]
    [Trait("Tier", "long")]
    public async Task The_demo_should_fail_when_a_node_does_not_return()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
        var demo = Tool.Start(["demo", "--seconds", "12", "--data", folder]);

        Tool.Signal(await RestartedProcessAsync(demo), "KILL");
        var ended = await Tool.EndAsync(demo, Tool.LongWork);

        Assert.Equal(1, ended.ExitCode);
        Assert.Matches(@"The restarted node-\d exited with code 137\. See .*node\.log\.", ended.Error);
        Assert.Matches(@"nodes that did not return\s+1\s+0\s+WRONG", ended.Output);
        Assert.DoesNotContain("killed with", ended.Output, StringComparison.Ordinal);
        Directory.Delete(folder, recursive: true);
    }

    private static async Task<int> RestartedProcessAsync(Process demo) =>
        int.Parse((await NextLineAsync(demo, "started again")).Split(' ')[^1], CultureInfo.InvariantCulture);

    /// <summary>The next line with one of these words; empty at the end of the output.</summary>
    private static async Task<string> NextLineAsync(Process demo, params string[] words)
    {
        while (await demo.StandardOutput.ReadLineAsync().WaitAsync(Patience) is { } line)
        {
            if (words.Any(word => line.Contains(word, StringComparison.Ordinal)))
                return line;
        }

        return "";
    }

    [GeneratedRegex(@"owners that overlapped\s+[1-9]\d*\s+0\s+WRONG")]
    private static partial Regex OverlapFound();

    private static async Task<string> FirstSharedFileAsync(string folder)
    {
        string? found = null;
        await UntilAsync(() => (found = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .FirstOrDefault(f => !f.Contains("node-", StringComparison.Ordinal) && new FileInfo(f).Length > 0)) is not null);
        return found!;
    }
}
