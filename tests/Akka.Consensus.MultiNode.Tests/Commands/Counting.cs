using System.Globalization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>
/// Shell loops that increment a number in a file. Without mutual exclusion they lose increments, and without ordering the tokens do not
/// increase.
/// </summary>
internal sealed class Counting(RealCluster cluster, int turns)
{
    private const int Loops = 8;
    private const string Turn = "n=$(cat c); echo $((n+1)) > c; echo $AKKA_CONSENSUS_TOKEN >> tokens";

    private readonly string _counter = Path.Combine(cluster.Folder, "c");
    private readonly string _tokens = Path.Combine(cluster.Folder, "tokens");
    private List<Task<Ended>> _loops = [];

    /// <summary>The total number of turns of all loops.</summary>
    public int All => Loops * turns;

    /// <summary>Starts the loops.</summary>
    public void Start()
    {
        File.WriteAllText(_counter, "0\n");
        File.WriteAllText(_tokens, "");
        var loop = $"for i in $(seq {turns}); do '{Tool.Executable}' lock counter --wait 5m --ttl 30s -- sh -c '{Turn}' || exit; done";
        _loops = [.. Enumerable.Range(0, Loops)
            .Select(_ => Tool.EndAsync(Tool.Start("sh", ["-c", loop], cluster.Folder, cluster.Contacts), Tool.LongWork))];
    }

    /// <summary>Waits until the given number of turns is complete.</summary>
    public async Task ReachAsync(int taken)
    {
        await UntilAsync(async () =>
        {
            foreach (var ended in _loops.Where(l => l.IsCompleted))
                Assert.True((await ended).ExitCode == 0, $"{await ended}");
            return File.ReadAllLines(_tokens).Length >= taken;
        });
    }

    /// <summary>Waits for the loops to end, then checks the counter and the tokens.</summary>
    public async Task JudgeAsync()
    {
        foreach (var loop in _loops)
        {
            var ended = await loop;
            Assert.True(ended.ExitCode == 0, ended.ToString());
        }

        var tokens = File.ReadAllLines(_tokens).Select(l => long.Parse(l, CultureInfo.InvariantCulture)).ToList();
        Assert.Equal($"{All}", File.ReadAllText(_counter).Trim());
        Assert.Equal(All, tokens.Count);
        Assert.Equal(tokens.Order().Distinct(), tokens);
    }
}
