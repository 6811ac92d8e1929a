using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using Akka.Consensus.Tests.Clustering;
using Xunit;

namespace Akka.Consensus.Tests.Inspection;

/// <summary>What the status and the console say about named nodes.</summary>
public sealed class StatusTextsSpec : ClusteredHosts
{
    [Fact]
    public async Task A_rolling_restart_should_be_advised_only_with_a_quorum()
    {
        var locks = await StartVoterAsync();
        var status = await locks.GetStatusAsync(Patience);
        status = status with { Members = [status.Members[0] with { MayBootstrap = true }] };

        Assert.Single(Diagnosis.Of(status, hasQuorum: true, contention: null).Notices);
        Assert.Empty(Diagnosis.Of(status, hasQuorum: false, contention: null).Notices);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_missing_seat_should_need_a_replica_and_no_disk(bool hasQuorum)
    {
        var status = new GroupStatus("default", "0", "1", "0", [new("seat-0~00000001", null, false, true, "follower")])
        {
            HasSeats = true,
        };

        Assert.Contains("replica", Diagnosis.Of(status, hasQuorum, contention: null).Problems.Single(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "No leader responds, although 2 of the 3 voters are reachable.", false)]
    [InlineData(1, "The group has no quorum.", true)]
    public void Only_the_loss_of_a_majority_should_point_to_a_recovery(int reachable, string health, bool advisesRecovery)
    {
        var status = new GroupStatus("default", null, null, "0",
            [.. Enumerable.Range(0, 3).Select(i => new MemberStatus($"{i}", null, i < reachable, true, "follower"))]);

        var summary = Diagnosis.Of(status, hasQuorum: false, contention: null);

        Assert.StartsWith(health, summary.Health, StringComparison.Ordinal);
        Assert.Equal(advisesRecovery, summary.Problems.Single().Contains("recover", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, 0, "0 cannot reach 1, 2. ")]
    [InlineData(false, 2, "A change of leader")]
    [InlineData(true, 2, null)]
    public void A_node_that_is_starting_should_not_call_itself_unreachable(bool hasQuorum, int reachable, string? remedy)
    {
        var status = new GroupStatus("default", null, null, "0",
            [.. Enumerable.Range(0, 3).Select(i => new MemberStatus($"{i}", null, i > 0 && i <= reachable, true, "follower"))]);

        var problems = Diagnosis.Of(status, hasQuorum, contention: null).Problems;

        Assert.Matches($"^0 does not vote yet[^\n]*{(remedy is null ? "$" : $"\n{remedy}")}", string.Join('\n', problems));
    }

    [Fact]
    public async Task A_member_that_is_up_again_should_not_be_reported_as_downed()
    {
        var locks = await StartVoterAsync();
        var (restarted, gone) = (FirstAddress.Split("://")[1], NextAddress.Split("://")[1]);
        foreach (var address in (string[])[restarted, gone])
        {
            await locks.Client.AcquireAsync(new Acquire(ClusterLocks.Downed($"{address}#1"), Waits: true),
                new LockOptions { Value = "Why." }, Patience, queued: null, CancellationToken.None);
        }

        var summary = (await new ConsensusInspector(locks).GetSummaryAsync()).Value;

        Assert.Equal([$"{gone} was downed. Why.", $"{restarted} is up again. Its previous instance was removed for this reason: Why."],
            summary.Downed.Select(Diagnosis.Of));
    }

    [Fact]
    public async Task A_loss_should_name_the_node_also_if_its_session_has_ended()
    {
        var locks = await StartVoterAsync();
        var held = await locks.Get("a").AcquireAsync(Patience);
        var session = Assert.Single(await locks.ListAsync("a", timeout: Patience)).Session;
        await locks.ForceReleaseAsync("a", held.Token, "ada", Patience);
        var remote = ReplicatedLocks.Get((await StartAsync(options: new() { ContactPoints = [FirstAddress] })).System());
        await remote.EndSessionAsync(session, "ada", Patience);

        var losses = (await new ConsensusInspector(remote).GetActivityAsync()).Value.Incidents.Where(i => i.Kind == Core.IncidentKind.Loss);

        Assert.Equal(["shop-0", "shop-0"], losses.Select(loss => Words.Of(loss).Split(" lost ")[0]));
    }

    /// <summary>Returns when it has published that it is up.</summary>
    private async Task<ReplicatedLocks> StartVoterAsync()
    {
        var locks = (ReplicatedLocks)ReplicatedLocks.Get((await StartAsync()).System());
        await UntilAsync(async () =>
            (await locks.ListAsync(timeout: Patience)).Any(held => held.Value?.Contains("|up|", StringComparison.Ordinal) == true));
        return locks;
    }
}
