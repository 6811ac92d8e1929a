using System.Diagnostics;
using Microsoft.Data.Sqlite;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>
/// The sample's singleton and shards on real processes, while the log decides who is a member. Times are printed, not judged.
/// </summary>
[Collection(Alone.Name)]
public sealed class FailoverSpec(ITestOutputHelper output)
{
    private const string ShortSessions = "--Consensus:SessionTimeToLive=00:00:04";

    private static readonly int[] All = [.. Enumerable.Range(0, Replicas.Count)];

    [Fact(DisplayName = "With a short session-ttl, the singleton and the shards of a killed member should move")]
    [Trait("Tier", "long")]
    public async Task Actors_should_fail_over()
    {
        await using var replicas = await OpenAsync(ShortSessions);
        for (var i = 0; i < Replicas.Count; i++)
            await KillAsync(replicas);
    }

    /// <param name="links">Pairs of a sender and a receiver. 0 is the leader, and 1 and 2 are the others.</param>
    [Theory(DisplayName = "A connected majority should survive dead links, and each should cost at most one member")]
    [Trait("Tier", "long")]
    [InlineData("01 10")]
    [InlineData("01")]
    [InlineData("10")]
    [InlineData("12 21")]
    [InlineData("12")]
    [InlineData("01 10 02 20")]
    [InlineData("01 02")]
    [InlineData("10 20")]
    [InlineData("01 10 12 21")]
    [InlineData("01 12")]
    public async Task Dead_links_should_spare_the_majority(string links)
    {
        await using var replicas = await OpenAsync();
        await CutAsync(replicas, links);
    }

    [Theory(DisplayName = "The last of three voters should not be downed while the others are away for two minutes")]
    [Trait("Tier", "long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_outage_should_down_nobody(bool isCrash)
    {
        await using var replicas = await OpenAsync();
        var last = replicas.HostOfSingleton;
        var away = All.Except([last]).ToList();
        foreach (var replica in away)
        {
            if (isCrash)
                await replicas.KillAsync(replica);
            else
                replicas.Pause(replica);
        }

        await Task.Delay(TimeSpan.FromMinutes(2)); // the length of the fault
        var returning = Task.WhenAll(isCrash ? away.Select(replicas.StartAsync) : []);
        if (!isCrash)
            away.ForEach(replicas.Resume);
        await replicas.UntilQuorumAsync(last);
        await TimeAsync("the quorum", replicas, last);
        await returning;

        await JudgeAsync(replicas);
        Assert.DoesNotContain(replicas.Decisions, d => !isCrash || d.Contains(replicas.NameOf(last), StringComparison.Ordinal));
    }

    [Fact(DisplayName = "Voters that all restart should join the member that has outlived them")]
    [Trait("Tier", "long")]
    public async Task Restarted_voters_should_join_a_survivor()
    {
        await using var replicas = await OpenAsync();
        var survivor = await replicas.StartNonVoterAsync();
        await survivor.SaidAsync("Singleton identified");

        await Task.WhenAll(All.Select(replicas.KillAsync));
        await replicas.StartAllAsync();

        await JudgeAsync(replicas);
        Assert.False(survivor.HasExited);
    }

    [Fact(DisplayName = "A paused member should be replaced, its late write should be refused, and it should exit")]
    [Trait("Tier", "long")]
    public async Task A_paused_member_should_be_fenced()
    {
        await using var replicas = await OpenAsync();
        var paused = replicas.HostOfSingleton;

        // The singleton's write waits for this transaction, so the pause begins in the middle of it.
        await using (var database = new SqliteConnection($"{replicas.Database};Pooling=false"))
        {
            await database.OpenAsync();
            await using var blocking = await database.BeginTransactionAsync();
            Assert.False((await replicas.Http.PostAsync(replicas.UriOf(paused, "tickets"), content: null)).IsSuccessStatusCode);
            replicas.Pause(paused);
        }

        await Task.WhenAll(Task.Delay(TimeSpan.FromSeconds(30)), TimeAsync("the pause", replicas, (paused + 1) % Replicas.Count));
        replicas.Resume(paused);

        await replicas[paused].SaidAsync("refused a write of tickets");
        await RestartDownedAsync(replicas, paused);
    }

    [Fact(DisplayName = "Nodes that start together without seed nodes should form one cluster, twenty times")]
    [Trait("Tier", "long")]
    public async Task Cold_starts_should_form_one_cluster()
    {
        for (var i = 0; i < 20; i++)
        {
            await using var replicas = await OpenAsync();
            Assert.Single(All, replica => replicas[replica].Lines.Any(l => l.Contains("JOINING itself", StringComparison.Ordinal)));
            Assert.Empty(replicas.Overlaps);
        }
    }

    private static async Task JudgeAsync(Replicas replicas)
    {
        await Task.WhenAll(All.Select(replicas.UntilActorsAnswerAsync));
        await replicas.EachVoterVotesAsync();
        Assert.Empty(replicas.Overlaps);
    }

    private static async Task RestartDownedAsync(Replicas replicas, int downed)
    {
        Assert.NotEqual(0, await replicas[downed].EndAsync());
        Assert.Single(replicas[downed].Lines, line => line.Contains("Stopping the host", StringComparison.Ordinal));
        replicas.ClosePort(downed);
        replicas.Heal();
        await replicas.StartAsync(downed);
        await JudgeAsync(replicas);
    }

    private async Task<Replicas> OpenAsync(params string[] arguments)
    {
        var replicas = new Replicas(output, canBeCut: true) { Arguments = arguments };
        try
        {
            await replicas.StartAllAsync();
            await Task.WhenAll(All.Select(replicas.UntilActorsAnswerAsync));
            return replicas;
        }
        catch
        {
            await replicas.DisposeAsync();
            throw;
        }
    }

    private async Task KillAsync(Replicas replicas)
    {
        var killed = replicas.HostOfSingleton;
        await replicas.KillAsync(killed);
        await TimeAsync("kill -9", replicas, (killed + 1) % Replicas.Count);

        Assert.Contains(await replicas.DownedAsync(), downed => downed.Address == replicas.NameOf(killed));
        await replicas.StartAsync(killed);
        await JudgeAsync(replicas);
    }

    /// <summary>Among three voters, any of these faults ends with one member downed: the one that is at every dead link.</summary>
    private async Task CutAsync(Replicas replicas, string links)
    {
        var (leader, clock) = (await replicas.LeaderAsync(), Stopwatch.StartNew());
        foreach (var link in links.Split(' '))
            replicas.CutOneWay(ReplicaOf(link[0]), ReplicaOf(link[1]));

        await UntilAsync(() => replicas.Decisions.Any());
        var downed = All.Single(replica => replicas.Decisions.First().Contains(replicas.NameOf(replica), StringComparison.Ordinal));
        output.WriteLine($"links {links}: downed after {clock.Elapsed.TotalSeconds:0.0} s");
        await TimeAsync("the decision", replicas, (downed + 1) % Replicas.Count);

        // A member that is cut off from all others learns of the decision only afterwards.
        replicas.Heal();
        await RestartDownedAsync(replicas, downed);
        Assert.Single(replicas.Decisions.Distinct());

        int ReplicaOf(char place) => (leader + place - '0') % Replicas.Count;
    }

    private async Task TimeAsync(string since, Replicas replicas, int through)
    {
        var clock = Stopwatch.StartNew();
        await replicas.UntilActorsAnswerAsync(through);
        output.WriteLine($"singleton and shards answer {clock.Elapsed.TotalSeconds:0.0} s after {since}");
    }
}
