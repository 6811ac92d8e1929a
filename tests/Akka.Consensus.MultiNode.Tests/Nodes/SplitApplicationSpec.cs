using Akka.Consensus.Cli.Lab.Demo;
using Akka.Consensus.MultiNode.Tests.Hosts;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>
/// A five-node application that is partitioned. One side has two of the three voters. The other has one voter and both non-voters, with the
/// singleton and most entities. The scenario runs once, and the specs check its results.
/// </summary>
public sealed class SplitApplication : IAsyncLifetime
{
    private static readonly string[] Voters = ["v1", "v2", "v3"];

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
    private readonly List<Host> _hosts = [];

    /// <summary>The side with the majority of the voters, but fewer nodes.</summary>
    public IReadOnlyList<Host> Majority { get; private set; } = [];

    /// <summary>The other side.</summary>
    public IReadOnlyList<Host> Minority { get; private set; } = [];

    /// <summary>The exit code of each node of the minority.</summary>
    public IReadOnlyList<int> Ends { get; private set; } = [];

    public async Task InitializeAsync()
    {
        var port = FreePorts.Take(5);
        string[] names = ["p1", "p2", .. Voters];
        var settings = names.Select((name, i) => new HostSettings(name, port + i, port, Voters, _folder)).ToList();

        // The first node becomes the oldest, so it hosts the singleton.
        _hosts.Add(Host.Start(settings[0]));
        await _hosts[0].HasMembersAsync(1);
        _hosts.AddRange(settings.Skip(1).Select(Host.Start));
        await Task.WhenAll(_hosts.Select(h => h.HasMembersAsync(5)));
        await UntilAsync(resource => resource.LastOwner is not null);

        Majority = [.. _hosts.Where(h => h.Settings.Name is "v1" or "v2")];
        Minority = [.. _hosts.Except(Majority)];
        await Task.WhenAll(Minority.Select(h => h.CutAsync(Majority)));

        // Everything moves to the majority side, and the other side shuts down.
        await UntilAsync(resource => Majority.Any(h => h.Settings.Name == resource.LastOwner));
        Ends = await Task.WhenAll(Minority.Select(h => h.EndAsync()));
        await Task.WhenAll(Majority.Select(h => h.HasMembersAsync(2)));
    }

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
            await host.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>The records that the owners of a resource wrote.</summary>
    public Records Read(string resource)
    {
        var path = Path.Combine(_folder, resource);
        return new Records(File.Exists(path) ? File.ReadAllLines(path) : []);
    }

    private async Task UntilAsync(Func<Records, bool> condition)
    {
        IEnumerable<string> resources = [HostApplication.Singleton, .. HostApplication.Entities];
        await Wait.UntilAsync(() => resources.All(r => condition(Read(r))),
            () => string.Join('\n', resources.Select(r => $"{r}: {Read(r)}").Concat(_hosts.Select(h => h.ToString()))));
    }

    /// <summary>The lines of one file.</summary>
    public sealed class Records(IReadOnlyList<string> lines)
    {
        /// <summary>The owner that started last.</summary>
        public string? LastOwner => lines.LastOrDefault(l => l.StartsWith(SharedFile.Entered, StringComparison.Ordinal))?.Split(' ')[1];

        /// <summary>A figure computed by the demo's judge.</summary>
        public long Figure(string name)
        {
            var judge = new Judge();
            judge.Read(lines);
            var verdict = judge.Decide(new DemoPlan(TimeSpan.Zero, 0, 0, 0, TimeSpan.Zero));
            return Assert.Single(verdict.Figures, f => f.Name == name).Value;
        }

        public override string ToString() => string.Join("; ", lines);
    }
}

/// <summary>Cluster Singleton, Cluster Sharding and lease-majority downing with our lease, on real processes in a partition.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class SplitApplicationSpec(SplitApplication application) : IClassFixture<SplitApplication>
{
    [Fact(DisplayName = "The side with most voters should survive despite having fewer members, and the other should shut down")]
    public void The_side_with_the_majority_of_the_voters_should_live()
    {
        Assert.Equal([0, 0, 0], application.Ends);
        Assert.All(application.Majority, h => Assert.True(h.IsRunning, h.ToString()));
    }

    [Fact(DisplayName = "A singleton with a lease should move to the surviving side and never run twice")]
    public void A_singleton_should_never_be_there_twice() => AssertOneAtATime(HostApplication.Singleton);

    [Fact(DisplayName = "Sharded entities with a lease should move to the surviving side and never run twice")]
    public void No_entity_should_be_there_twice() => Assert.All(HostApplication.Entities, AssertOneAtATime);

    private void AssertOneAtATime(string resource)
    {
        var records = application.Read(resource);
        foreach (var figure in new[] { "owners that overlapped", "tokens out of order", "unreadable lines" })
            Assert.True(records.Figure(figure) == 0, $"{figure} of {resource}: {records}");
        Assert.Contains(application.Majority, h => h.Settings.Name == records.LastOwner);
    }
}
