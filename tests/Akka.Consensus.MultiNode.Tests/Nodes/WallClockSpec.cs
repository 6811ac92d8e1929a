using System.Diagnostics;
using System.Globalization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>
/// A cluster with an adjustable wall clock, and an election timeout so long that a busy machine does not depose the leader.
/// </summary>
public sealed class SteadyCluster : IAsyncLifetime
{
    public RealCluster Cluster { get; private set; } = null!;

    public WallClock Clock { get; } = new();

    public async Task InitializeAsync() =>
        Cluster = await RealCluster.StartNodesAsync((_, _) => "akka.consensus.election-timeout = 20s", Clock.Environment);

    public async Task DisposeAsync()
    {
        await Cluster.DisposeAsync();
        Clock.Dispose();
    }
}

/// <summary>The specs that need a stable leader.</summary>
[CollectionDefinition(Name)]
public sealed class Steady : ICollectionFixture<SteadyCluster>
{
    public const string Name = "steady";
}

/// <summary>Wall clock jumps, as from an operator or NTP, on nodes and holders.</summary>
[Collection(Steady.Name)]
[Trait("Tier", "long")]
public sealed class WallClockSpec(SteadyCluster steady)
{
    private const string Ttl = "8s";
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(8);

    [Fact(DisplayName = "Moving the wall clock forward and back by an hour should not affect holders, waiters or the leader")]
    public async Task A_wall_clock_that_is_set_should_change_nothing()
    {
        var (cluster, clock) = (steady.Cluster, steady.Clock);
        var ballot = await BallotAsync(cluster);
        using var holder = Hold(cluster, clock);
        var before = await ReadUntilAsync(holder, TimeSpan.Zero, TimeSpan.Zero);
        using var waiter = cluster.Start("lock", "x", "--ttl", Ttl, "--", "sh", "-c", "echo $AKKA_CONSENSUS_TOKEN");
        foreach (var node in cluster.Nodes)
            Assert.Contains("libfaketime", await File.ReadAllTextAsync($"/proc/{cluster.ProcessOf(node)}/maps"), StringComparison.Ordinal);

        // Keep each offset for longer than the time to live, as confirmed by the times that the holder's command prints.
        foreach (var hours in new[] { 1, -1, 0 })
        {
            clock.SetOff(TimeSpan.FromHours(hours));
            await ReadUntilAsync(holder, TimeSpan.FromHours(hours), 1.25 * TimeToLive);
        }

        Assert.Equal(ballot, await BallotAsync(cluster));
        Assert.False(waiter.HasExited);
        await holder.StandardInput.WriteLineAsync();
        var (held, waited) = (await Tool.EndAsync(holder), await Tool.EndAsync(waiter));
        Assert.True(held.ExitCode == 0, held.ToString());
        Assert.True(waited.ExitCode == 0, waited.ToString());
        Assert.True(long.Parse(waited.Output, CultureInfo.InvariantCulture) > before, waited.ToString());
    }

    private static async Task<string> BallotAsync(RealCluster cluster) => (await cluster.Locks.GetStatusAsync(Patience)).Ballot!;

    /// <summary>Holds the lock until a line of input arrives, and keeps printing the token and the time.</summary>
    private static Process Hold(RealCluster cluster, WallClock clock) => Tool.Start(
        "env",
        [
            .. clock.Environment, Tool.Executable, "lock", "x", "--wait", "5m", "--ttl", Ttl, "--", "sh", "-c",
            "(while echo $AKKA_CONSENSUS_TOKEN $(date +%s); do sleep 0.2; done) & read line; kill $!",
        ],
        cluster.Folder, cluster.Contacts);

    /// <summary>Reads the holder's output until its clock has shown the given offset for the given duration.</summary>
    /// <returns>The token.</returns>
    private static async Task<long> ReadUntilAsync(Process holder, TimeSpan off, TimeSpan forSoLong)
    {
        using var patience = new CancellationTokenSource(Patience);
        var since = new Stopwatch();
        while (await holder.StandardOutput.ReadLineAsync(patience.Token) is { } line)
        {
            var words = line.Split(' ');
            var told = DateTimeOffset.FromUnixTimeSeconds(long.Parse(words[1], CultureInfo.InvariantCulture)) - DateTimeOffset.UtcNow;
            if ((told - off).Duration() < TimeSpan.FromMinutes(1))
                since.Start();
            if (since.IsRunning && since.Elapsed >= forSoLong)
                return long.Parse(words[0], CultureInfo.InvariantCulture);
        }

        throw new InvalidOperationException($"the holder ended: {await Tool.EndAsync(holder)}");
    }
}
