using Akka.Cluster.Hosting;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A developer stops the process abruptly, and starts it again.</summary>
public sealed class DevelopmentSpec : TestBed
{
    [Fact]
    public async Task A_restart_should_get_the_locks_of_the_last_run_at_once_and_higher_tokens_also_without_its_journal()
    {
        FencingToken[] tokens = [await RunAsync($"{Folder}/a"), await RunAsync($"{Folder}/a"), await RunAsync($"{Folder}/b")];

        Assert.True(tokens[0] < tokens[1] && tokens[1] < tokens[2], string.Join(' ', tokens));
    }

    private async Task<FencingToken> RunAsync(string folder)
    {
        var host = TestHost.Create(akka =>
            akka.WithClustering(new ClusterOptions { Roles = ["app"] }).WithConsensusForDevelopment(o => o.DataDirectory = folder));
        await StartHostAsync(host);
        var held = await ReplicatedLocks.Get(host.System()).Get("work").AcquireAsync(Patience);

        Assert.Contains("app", Cluster.Cluster.Get(host.System()).SelfRoles);
        Assert.Equal(TimeSpan.FromHours(1), Assert.Single(await ReplicatedLocks.Get(host.System()).ListSessionsAsync()).TimeToLive);
        await LocalGroup.AbortAsync(host.System());
        return held.Token;
    }
}
