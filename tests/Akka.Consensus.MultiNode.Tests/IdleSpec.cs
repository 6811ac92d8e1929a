using System.Globalization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Nodes that are left alone.</summary>
[Collection(Steady.Name)]
public sealed class IdleSpec(SteadyCluster steady)
{
    private const int Seconds = 10;

    [Fact(DisplayName = "An idle cluster should write nothing to its journals and their marks, and hardly wake up")]
    public async Task An_idle_cluster_should_write_nothing_and_hardly_wake_up()
    {
        var cluster = steady.Cluster;
        await cluster.GrantAsync("x");
        await cluster.Locks.CloseAsync();
        await cluster.LeaveAloneAsync();
        await UntilAsync(async () => (await cluster.Locks.ListSessionsAsync(Patience)).Count == 0);
        await cluster.LeaveAloneAsync();
        var before = await SettledJournalsAsync(cluster);
        var threads = cluster.Nodes.ToDictionary(n => n, n => ThreadsOf(cluster.ProcessOf(n)));

        // Many election timeouts long: the time is what is tested, nothing is waited for.
        await Task.Delay(TimeSpan.FromSeconds(Seconds));

        // A node that has nothing to do wakes up some 130 times a second. Other work on the machine interrupts it more often, yet hardly
        // more than once for each time that it wakes up; threads that spin came to 20,000.
        Assert.All(threads, node =>
        {
            var now = ThreadsOf(cluster.ProcessOf(node.Key));
            Assert.InRange(PerSecond(node.Value, now, t => t.WokenUp), 0, 300);
            Assert.InRange(PerSecond(node.Value, now, t => t.Interrupted), 0, 2_000);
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

    /// <summary>Of threads that have come meanwhile all counts; of those that have gone none, for nobody can tell them.</summary>
    private static long PerSecond(Dictionary<string, Switches> before, Dictionary<string, Switches> now, Func<Switches, long> count) =>
        now.Sum(t => count(t.Value) - count(before.GetValueOrDefault(t.Key))) / Seconds;

    /// <summary>How often each thread of a process has been switched to another.</summary>
    /// <returns>None where the system does not tell.</returns>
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
                // it has ended since it was listed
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
