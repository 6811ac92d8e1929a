using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using static Akka.Consensus.StateMachineCondition;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>What follows from the reports about state machines. The first of three voters answers.</summary>
public sealed class MachineHealthSpec
{
    [Theory]
    [InlineData(Running, Running, Running, HealthStatus.Healthy)]
    [InlineData(Running, Differs, Running, HealthStatus.Healthy)]
    [InlineData(Retired, Retired, Retired, HealthStatus.Healthy)]
    [InlineData(NotSaved, Running, Running, HealthStatus.Degraded)]
    [InlineData(Disputed, Disputed, Disputed, HealthStatus.Degraded)]
    [InlineData(Differs, Running, Running, HealthStatus.Unhealthy)]
    [InlineData(Missing, Missing, Running, HealthStatus.Unhealthy)]
    [InlineData(Failed, Stalled, Outdated, HealthStatus.Degraded)]
    public void A_node_should_be_unhealthy_only_if_another_voter_is_better_off(
        StateMachineCondition own, StateMachineCondition second, StateMachineCondition third, HealthStatus expected)
    {
        var result = QuorumHealthCheck.Judge(Status(Report(0, own), Report(1, second), Report(2, third)));

        Assert.Equal(expected, result.Status);
        Assert.Equal(expected != HealthStatus.Healthy, result.Description!.Contains($"orders is {own}", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_has_met_a_second_group_should_say_so_and_stay_in_service()
    {
        var result = QuorumHealthCheck.Judge(Status() with { ForeignMembers = ["pod-4 at there"] });

        Assert.Equal(HealthStatus.Degraded, result.Status);
        Assert.Contains("pod-4 at there", result.Description, StringComparison.Ordinal);
    }

    [Fact]
    public void Voters_that_each_lack_another_state_machine_should_stay_in_service() => Assert.Equal(HealthStatus.Degraded,
        QuorumHealthCheck.Judge(Status([.. Enumerable.Range(0, 3).Select(i => Report(i, Missing) with { Name = $"m{i}" })])).Status);

    [Theory]
    [InlineData(0, HealthStatus.Unhealthy)]
    [InlineData(1, HealthStatus.Healthy)]
    public void A_node_should_not_be_ready_while_its_own_state_machine_catches_up(int node, HealthStatus expected) =>
        Assert.Equal(expected, QuorumHealthCheck.Judge(Status(Report(node, Running) with { IsCatchingUp = true })).Status);

    [Fact]
    public void A_voter_that_is_down_should_not_count_as_better_off()
    {
        var status = Status(Report(0, Failed), Report(1, Failed));
        status = status with { Voters = [.. status.Voters.Take(2), status.Voters[2] with { Health = MemberHealth.Silent }] };

        Assert.Equal(HealthStatus.Degraded, QuorumHealthCheck.Judge(status).Status);
    }

    [Fact]
    public void A_state_machine_that_was_never_used_should_be_no_problem() =>
        Assert.Equal(HealthStatus.Healthy, QuorumHealthCheck.Judge(Status(Report(0, Missing) with { Problem = "" })).Status);

    [Fact]
    public void A_node_that_cannot_take_snapshots_should_be_degraded()
    {
        var result = QuorumHealthCheck.Judge(Status() with { CannotSnapshot = true });

        Assert.Equal(HealthStatus.Degraded, result.Status);
        Assert.Contains("cannot take snapshots", result.Description, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0, HealthStatus.Healthy)]
    [InlineData(799, 1000, HealthStatus.Healthy)]
    [InlineData(800, 1000, HealthStatus.Degraded)]
    [InlineData(1, 0, HealthStatus.Degraded)]
    public void A_state_machine_near_its_limit_should_get_a_warning(long bytes, long limit, HealthStatus expected)
    {
        var status = Status(Report(0, Running) with { Bytes = bytes, Limit = limit });

        Assert.Equal(expected, QuorumHealthCheck.Judge(status).Status);
        Assert.Empty(status.Problems());
    }

    [Fact]
    public void Names_and_problems_should_be_printable() => Assert.DoesNotContain(
        QuorumHealthCheck.Judge(Status(Report(0, NotSaved) with { Name = "a\u001b[2J", Problem = "b\nc", Bytes = 1 })).Description!,
        char.IsControl);

    [Fact]
    public void The_voters_should_agree_only_when_all_have_reported_the_same_digest()
    {
        var (first, second, third) = (Report(0, Running), Report(1, Running), Report(2, Running));

        Assert.True(Status(first, second, third).VotersAgreeOn("orders"));
        Assert.True(Status(first, second, third with { Digest = 8, Version = 2 }).VotersAgreeOn("orders"));
        Assert.False(Status(first, second).VotersAgreeOn("orders"));
        Assert.False(Status(first, second, third with { Digest = 8 }).VotersAgreeOn("orders"));
        Assert.False(Status(first, second, third with { Checked = new LogIndex(9) }).VotersAgreeOn("orders"));
        Assert.False(Status(first, second, Report(2, Differs)).VotersAgreeOn("orders"));
    }

    private static NodeId Id(int node) => new(TestCluster.IdOf(node));

    private static MachineReport Report(int node, StateMachineCondition condition) =>
        new(Id(node), "orders", condition) { Problem = condition is Running or Retired ? "" : $"orders is {condition}", Digest = 7 };

    private static StatusAnswer Status(params MachineReport[] reports) => new(1, Id(0), default, IsLeaderHeard: true,
        [.. Enumerable.Range(0, 3).Select(i => new VoterStatus(Id(i), true, null, true) { Health = MemberHealth.Healthy })])
    {
        Health = MemberHealth.Healthy,
        Machines = reports,
    };
}
