using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Journal;
using Akka.Consensus.Locks;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Nodes with names, and a second group among their peers.</summary>
[Trait("Tier", "gate")]
[StartsEarly]
public sealed class OtherGroupSpec : TestBed
{
    private const int Voters = 3;

    private readonly Dictionary<int, IHost> _hosts = [];

    public override async Task InitializeAsync()
    {
        for (var pod = 0; pod < Voters; pod++)
            await StartAsync(pod, $"pod-{pod}");
        await Voting.EachVoterVotesAsync(_hosts[0].System());
    }

    [Fact]
    public async Task A_restored_group_should_stop_the_old_one_only_when_it_takes_the_place_of_a_member()
    {
        var backup = await BackupReader.TakeAsync(new OperatorClient(Requests.Get(_hosts[1].System()), Patience), _ => { }, default);
        await StopAsync(0);
        await using (var offline = new OfflineNode(TestHost.ConfigurationOf(akka => Configure(akka, "pod-0", "restored"))))
            await offline.RestoreAsync(backup, epoch: 1);

        await StartAsync(Voters, "pod-0", "restored", seed: Voters);
        var (production, trial) = (await UntilForeignAsync(1), await UntilForeignAsync(Voters));

        Assert.StartsWith("pod-0~", Assert.Single(production.ForeignMembers), StringComparison.Ordinal);
        Assert.Contains(trial.ForeignMembers, member => member.StartsWith("pod-", StringComparison.Ordinal));
        Assert.Contains(production.ForeignMembers[0], Diagnosis.Of(production, hasQuorum: true, null).Problems[0],
            StringComparison.Ordinal);
        await (await ReplicatedLocks.Get(_hosts[1].System()).Get("a").AcquireAsync(Patience)).DisposeAsync();
        Assert.False(Consensus.Get(_hosts[1].System()).Failed.IsCompleted);

        await StopAsync(Voters);
        await StartAsync(0, "pod-0", "restored");
        await UntilOldNodesStopAsync();

        await StopAsync(0, 1, 2);
        await StartAsync(1, "pod-1", seed: 1);
        await StartAsync(2, "pod-2", seed: 1);
        await UntilOldNodesStopAsync();
    }

    [Fact]
    public async Task A_restored_node_in_the_place_of_a_learner_should_not_stop_a_working_group()
    {
        await StartAsync(Voters, "pod-3");
        var production = Enumerable.Range(0, Voters).Select(place => Consensus.Get(_hosts[place].System())).ToList();
        var learner = Consensus.Get(_hosts[Voters].System()).Settings.NodeId;
        await UntilAsync(() => production.TrueForAll(node => node.Peers.Identity.Knows(learner)));
        await RestoreInPlaceOfAsync(Voters, isDrill: false);

        await UntilAsync(() => production.TrueForAll(node => node.Peers.Identity.Foreign.Recent.Count > 0));

        Assert.DoesNotContain(production, node => node.Failed.IsCompleted);
        await Voting.EachVoterVotesAsync(_hosts[0].System());
    }

    [Fact]
    public async Task A_drill_in_the_place_of_a_voter_should_stop_nobody_and_add_nobody()
    {
        await RestoreInPlaceOfAsync(2, isDrill: true);
        var (production, drill) = (Consensus.Get(_hosts[0].System()), Consensus.Get(_hosts[2].System()));
        await (await ReplicatedLocks.Get(_hosts[2].System()).Get("a").AcquireAsync(Patience)).DisposeAsync();

        await StartAsync(Voters, "pod-3");
        var newcomer = Consensus.Get(_hosts[Voters].System());
        await UntilAsync(() => newcomer.Peers.Identity.Membership.IsKnown || production.Failed.IsCompleted);

        Assert.False(production.Failed.IsCompleted);
        Assert.Equal([drill.Settings.NodeId], drill.Peers.Known.ToList());
        Assert.Single(drill.Peers.Members);
        Assert.False(drill.Peers.Identity.Stamp!.Succeeds(production.Peers.Identity.Stamp!));
    }

    [Fact]
    public async Task A_recovered_copy_that_joins_the_cluster_from_another_address_should_not_stop_the_group()
    {
        await StopAsync(2);
        await using (var offline = new OfflineNode(TestHost.ConfigurationOf(akka => Configure(akka, "pod-2", "pod-2"))))
            await offline.RecoverAsync(await offline.ReadAsync(), epoch: 1);

        await StartAsync(Voters, "pod-2");

        var (production, trial) = (Consensus.Get(_hosts[0].System()), Consensus.Get(_hosts[Voters].System()));
        await UntilAsync(() => production.Peers.Find(trial.Settings.NodeId)?.Port == FirstPort + Voters);
        await UntilAsync(() => production.Peers.Identity.Foreign.Recent.Count > 0);
        await (await ReplicatedLocks.Get(_hosts[0].System()).Get("a").AcquireAsync(Patience)).DisposeAsync();
        Assert.False(production.Failed.IsCompleted);
    }

    [Fact]
    public async Task A_group_with_more_bootstrap_nodes_than_voters_should_warn()
    {
        const string Advice = "(--bootstrap-nodes) to pod-0,pod-1,pod-2";
        Assert.DoesNotContain(_hosts[0].Problems(), warning => warning.Contains(Advice, StringComparison.Ordinal));

        await StartAsync(Voters, "pod-3", bootstrapNodes: ["pod-0", "pod-1", "pod-2"]);

        await UntilAsync(() => _hosts[0].Problems().Any(warning => warning.Contains(Advice, StringComparison.Ordinal)));
        await UntilAsync(() => Consensus.Get(_hosts[Voters].System()).Peers.OwnLearner is not null);
        Assert.DoesNotContain(_hosts[Voters].Problems(), warning => warning.Contains(Advice, StringComparison.Ordinal));
    }

    private async Task RestoreInPlaceOfAsync(int place, bool isDrill)
    {
        var backup = await BackupReader.TakeAsync(new OperatorClient(Requests.Get(_hosts[1].System()), Patience), _ => { }, default);
        await StopAsync(place);
        await using (var offline = new OfflineNode(TestHost.ConfigurationOf(akka => Configure(akka, $"pod-{place}", "restored"))))
            await offline.RestoreAsync(backup, epoch: 1, isDrill);
        await StartAsync(place, $"pod-{place}", "restored");
    }

    private async Task UntilOldNodesStopAsync()
    {
        foreach (var pod in new[] { 1, 2 })
        {
            Assert.Contains(SupersededMark.PathIn(Path.Combine(Folder, $"pod-{pod}")),
                await Consensus.Get(_hosts[pod].System()).Failed.WaitAsync(Patience), StringComparison.Ordinal);
        }
    }

    private async Task<GroupStatus> UntilForeignAsync(int place)
    {
        var locks = ReplicatedLocks.Get(_hosts[place].System());
        GroupStatus? status = null;
        await UntilAsync(async () => (status = await locks.GetStatusAsync(Patience)).ForeignMembers.Count > 0);
        return status!;
    }

    private async Task StartAsync(int place, string name, string? folder = null, int seed = 0, string[]? bootstrapNodes = null) =>
        _hosts[place] = await StartMemberAsync(akka => Configure(akka
            .AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend), name, folder ?? name, bootstrapNodes),
            place, seed);

    private Task StopAsync(params int[] places) => Task.WhenAll(places.Select(place => _hosts[place].StopAsync()));

    private void Configure(AkkaConfigurationBuilder akka, string name, string folder, string[]? bootstrapNodes = null) =>
        akka.WithConsensus(options =>
        {
            options.Name = name;
            options.BootstrapNodes = bootstrapNodes ?? ["pod-0", "pod-1", "pod-2", "pod-3"];
            options.Peers = [.. Enumerable.Range(FirstPort, Voters).Select(port => $"127.0.0.1:{port}")];
            options.DataDirectory = Path.Combine(Folder, folder);
            options.GroupKey = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
        });
}
