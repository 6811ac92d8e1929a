using Akka.Actor;
using Akka.Consensus.Core.Members;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The voters know whether all members of the Akka cluster support a format, also those without a vote.</summary>
public sealed class MemberFormatsSpec(TestCluster cluster) : TestBed, IClassFixture<TestCluster>
{
    [Fact]
    public async Task A_member_should_hold_a_format_back_until_it_reports_it_or_is_removed()
    {
        await UntilAllSupportAsync();
        Assert.DoesNotContain(Voters, voter => Consensus.Get(voter).Peers.Formats.AllSupport(Versions.Current + 1));

        var late = await JoinSilentlyAsync();
        Consensus.Get(late);
        await UntilAllSupportAsync();

        var silent = Cluster.Cluster.Get(await JoinSilentlyAsync());
        await silent.LeaveAsync();
        await UntilAllSupportAsync();
    }

    private IEnumerable<ActorSystem> Voters => Enumerable.Range(0, 3).Select(cluster.Node);

    private static bool AllSupport(ActorSystem voter) => Consensus.Get(voter).Peers.Formats.AllSupport(Versions.Sixth);

    private Task UntilAllSupportAsync() => UntilAsync(() => Voters.All(AllSupport));

    /// <summary>Starts a member without the extension. Like one of 1.0, it reports no format.</summary>
    private async Task<ActorSystem> JoinSilentlyAsync()
    {
        var key = cluster.Node(0).Settings.Config.GetString("akka.consensus.group-key");
        var member = StartSystem("consensus", BaseConfig($"akka.consensus.group-key = \"{key}\""));
        var own = Cluster.Cluster.Get(member);
        await own.JoinAsync(Cluster.Cluster.Get(cluster.Node(0)).SelfAddress);
        await UntilAsync(() => Voters.All(voter => Consensus.Get(voter).Peers.Members.Contains(own.SelfAddress)));
        Assert.DoesNotContain(Voters, AllSupport);
        return member;
    }
}
