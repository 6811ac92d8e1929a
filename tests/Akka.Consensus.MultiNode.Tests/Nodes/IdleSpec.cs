using System.Diagnostics;
using System.Globalization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>The behaviour of idle nodes.</summary>
[Collection(Steady.Name)]
[Trait("Tier", "long")]
public sealed class IdleSpec(SteadyCluster steady)
{
    private const int Seconds = 10;

    [Fact(DisplayName = "An idle cluster should write nothing to its journals and marks, and rarely wake up")]
    public async Task An_idle_cluster_should_write_nothing_and_hardly_wake_up()
    {
        var cluster = steady.Cluster;
        await cluster.DoAsync("lock x -- true");
        await UntilAsync(async () => (await cluster.Locks.ListSessionsAsync(Patience)).Count == 0);
        await cluster.UntilMembersAsync(group => group.Members.All(m => m.Behind == 0));
        await cluster.LeaveAloneAsync();
        var before = await SettledJournalsAsync(cluster);
        var watched = Stopwatch.StartNew();
        var threads = cluster.Nodes.ToDictionary(n => n, n => ThreadsOf(cluster.ProcessOf(n)));

        // Measures for a fixed time. The delay is the subject of the test, not a wait for a condition.
        await Task.Delay(TimeSpan.FromSeconds(Seconds));

        // An idle node wakes up about 130 times a second. Other load on the machine adds preemptions, but rarely more than one per wake-up.
        // Spinning threads reached 20,000.
        Assert.All(threads, node =>
        {
            var now = ThreadsOf(cluster.ProcessOf(node.Key));
            Assert.InRange(PerSecond(node.Value, now, watched.Elapsed, t => t.WokenUp), 0, 300);
            Assert.InRange(PerSecond(node.Value, now, watched.Elapsed, t => t.Interrupted), 0, 2_000);
        });
        Assert.Equal(before, Journals(cluster));
        cluster.AssertNoRoleFailed();
    }

    /// <summary>A follower may store the end of the last session after the leader has answered.</summary>
    private static async Task<List<(string, long, DateTime)>> SettledJournalsAsync(RealCluster cluster)
    {
        var journals = Journals(cluster);
        await UntilAsync(async () =>
        {
            var earlier = journals;
            await Task.Delay(TimeSpan.FromSeconds(1));
            return earlier.SequenceEqual(journals = Journals(cluster));
        });
        return journals;
    }

    /// <summary>
    /// Threads that started in the interval count in full. Threads that ended do not count, because their counters are gone.
    /// </summary>
    private static long PerSecond(Dictionary<string, Switches> before, Dictionary<string, Switches> now, TimeSpan time,
        Func<Switches, long> count) => now.Sum(t => count(t.Value) - count(before.GetValueOrDefault(t.Key))) / (long)time.TotalSeconds;

    /// <summary>The context switches of each thread of a process.</summary>
    /// <returns>Empty if the operating system does not report them.</returns>
    private static Dictionary<string, Switches> ThreadsOf(int process)
    {
        var threads = new Dictionary<string, Switches>();
        if (!OperatingSystem.IsLinux())
            return threads;
        foreach (var folder in Directory.EnumerateDirectories($"/proc/{process}/task"))
        {
            try
            {
                var lines = File.ReadAllLines(Path.Combine(folder, "status"));
                threads[folder] = new Switches(CountIn(lines, "voluntary_ctxt_switches:"), CountIn(lines, "nonvoluntary_ctxt_switches:"));
            }
            catch (IOException)
            {
                // the thread ended after it was listed
            }
        }

        return threads;
    }

    private static long CountIn(string[] lines, string name) =>
        long.Parse(lines.Single(l => l.StartsWith(name, StringComparison.Ordinal))[name.Length..], CultureInfo.InvariantCulture);

    private static List<(string, long, DateTime)> Journals(RealCluster cluster) =>
    [
        .. Directory.EnumerateFiles(cluster.Folder, "journal.*", SearchOption.AllDirectories).Order()
            .Select(f => (f, new FileInfo(f).Length, File.GetLastWriteTimeUtc(f))),
    ];

    private readonly record struct Switches(long WokenUp, long Interrupted);
}
