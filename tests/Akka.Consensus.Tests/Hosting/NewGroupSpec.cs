using Akka.Configuration;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Journal;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Who creates a group on disks, and where its tokens begin.</summary>
public sealed class NewGroupSpec : Clustering.ClusteredHosts
{
    private const string Joining = "join = on, members = []";

    [Fact]
    public async Task A_node_without_bootstrap_nodes_should_say_what_to_set()
    {
        var options = NodeNamed("shop-0");
        options.BootstrapNodes = null;
        var system = (await StartAsync(hocon: Seed(NextAddress), options: options)).System();
        await UntilAsync(() => Consensus.Get(system).View.Waits == Bootstrap.LacksNames);
        var registration = new HealthCheckRegistration("quorum", _ => null!, HealthStatus.Unhealthy, tags: null);

        var health = await new QuorumHealthCheck(TimeSpan.FromMilliseconds(100))
            .CheckHealthAsync(new AkkaHealthCheckContext(system) { Registration = registration });

        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("BootstrapNodes", health.Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_bootstrap_nodes_should_join_a_running_group()
    {
        await StartAsync();
        var options = NodeNamed("shop-1");
        (options.BootstrapNodes, options.Peers) = (null, [$"127.0.0.1:{FirstPort}"]);

        var added = Consensus.Get((await StartAsync(options: options)).System());

        await UntilAsync(() => added.Peers.Identity.Membership.Find(added.Settings.NodeId) is not null);
    }

    [Fact]
    public void A_node_with_a_name_should_need_a_data_directory_and_accept_the_former_default()
    {
        var named = ConfigurationFactory.ParseString("akka.consensus.name = a").WithFallback(Consensus.DefaultConfig());

        Assert.All((Action[])[() => ConsensusSettings.Create(named), () => Consensus.Identify(named)], start => Assert.Contains(
            Path.GetFullPath("akka-consensus-data"), Assert.Throws<ConsensusConfigurationException>(start).Message,
            StringComparison.Ordinal));

        var chosen = ConfigurationFactory.ParseString("akka.consensus.data-dir = akka-consensus-data").WithFallback(named);
        Assert.Equal(ConsensusSettings.Create(Consensus.DefaultConfig()).DataDirectory, ConsensusSettings.Create(chosen).DataDirectory);
    }

    [Fact]
    public async Task Each_new_group_should_have_higher_tokens_than_all_earlier_ones()
    {
        var first = await RunAsync("first");
        var restored = await RestoreAsync("restored", first.Backup);
        var twice = await RestoreAsync("twice", restored.Backup);
        var older = await RestoreAsync("older", first.Backup);
        var fixedId = await RunAsync("again");
        var named = await ReplicatedLocks.Get((await StartAsync()).System()).Get("a").AcquireAsync(Patience);

        FencingToken[] tokens = [first.Token, restored.Token, twice.Token, older.Token, fixedId.Token, named.Token];
        Assert.Equal(tokens.Order().Distinct(), tokens);
    }

    private async Task<(FencingToken Token, Backup Backup)> RestoreAsync(string id, Backup backup)
    {
        var config = $"akka.consensus {{ node-id = {id}, {Joining}, data-dir = {Quoted(Path.Combine(Folder, id))} }}";
        await using (var offline = new OfflineNode(ConfigurationFactory.ParseString(config)))
            await offline.RestoreAsync(backup, backup.Membership.Epoch + 1);
        return await RunAsync(id, Joining);
    }

    private async Task<(FencingToken Token, Backup Backup)> RunAsync(string id, string settings = "")
    {
        await using var voter = new SoleVoter(Path.Combine(Folder, id), settings, id);
        await voter.LockOnceAsync();
        var backup = await BackupReader.TakeAsync(new OperatorClient(Requests.Get(voter.System), Patience), _ => { }, default);
        await using var held = await ReplicatedLocks.Get(voter.System).Get("a").AcquireAsync(Patience);
        return (held.Token, backup);
    }
}
