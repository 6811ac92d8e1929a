using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.StateMachines;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>The health check, the status and the list of members agree about a node that is up and does not do its part.</summary>
public sealed class VoterHealthSpec : IAsyncLifetime
{
    private const string Settings = $"{TestCluster.QuickFailover}, restart.max-backoff = 200ms";

    private readonly TestCluster _cluster =
        TestCluster.With($"{Settings}, state-machines.counter = \"{typeof(Counter).FullName}, Akka.Consensus.Tests\"");

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_voter_should_be_unhealthy_while_it_cannot_write_and_while_it_lacks_a_state_machine()
    {
        var ill = (await _cluster.LeaderAsync() + 1) % 3;
        var counters = ReplicatedStateMachines.Get(_cluster.Outsider());
        await UntilAllAgreeAsync(ill, MemberHealth.Healthy, tolerated: 1, "1 more failure");

        _cluster.ExpectFailingRoles();
        using (new RefusedWrites(Path.Combine(_cluster.DataOf(ill), "journal.dat")))
        {
            await counters.ApplyAsync("counter", Counter.Write(1), Patience);
            await UntilAllAgreeAsync(ill, MemberHealth.NotVoting, tolerated: 0, "does not vote");
        }

        await UntilAllAgreeAsync(ill, MemberHealth.Healthy, tolerated: 1, "1 more failure");

        // It still votes and serves locks, so the group bears as many failures as before.
        await _cluster.CrashAsync(ill, Settings);
        await UntilAllAgreeAsync(ill, MemberHealth.Healthy, tolerated: 1, "state machine 'counter'", HealthStatus.Unhealthy);
        await _cluster.CrashAsync(ill);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_voter_with_an_emptied_folder_should_be_unhealthy_until_a_learner_replaces_it()
    {
        var members = ConsensusMembers.Get(_cluster.Node(0));
        await using var held = await ReplicatedLocks.Get(_cluster.Node(0)).Get("held").AcquireAsync(Patience);
        await _cluster.LoseAsync(2);
        _cluster.StartAgain(2, Settings);

        Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(2)).Status);
        await UntilAllAgreeAsync(2, MemberHealth.Silent, tolerated: 0, "not admitted");

        var spare = _cluster.StartSpare();
        await UntilAsync(() => Consensus.Get(_cluster.Node(0)).Peers.Known.Length == 4);
        Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(spare)).Status);
        await members.ChangeAsync(MemberChange.AddLearners("node-4")).WaitAsync(Patience);
        await UntilAllAgreeAsync(spare, MemberHealth.Healthy, tolerated: 0, "cannot tolerate");

        await members.ChangeAsync(MemberChange.Replace("node-3", with: "node-4")).WaitAsync(Patience);
        await UntilAllAgreeAsync(spare, MemberHealth.Healthy, tolerated: 1, "1 more failure");
        await _cluster.StopAsync(1);
        Assert.True(await held.ConfirmAsync()); // needs the new voter
    }

    [Fact]
    public async Task A_voter_that_has_stopped_for_good_should_be_unhealthy_and_say_why()
    {
        Consensus.Get(_cluster.Node(2)).Fail("the journal is damaged");

        await UntilAllAgreeAsync(2, MemberHealth.Silent, tolerated: 0, "the journal is damaged");
    }

    private async Task UntilAllAgreeAsync(int node, MemberHealth health, int tolerated, string words, HealthStatus? verdict = null)
    {
        var (id, other) = (TestCluster.IdOf(node), _cluster.Node(node == 0 ? 1 : 0));
        verdict ??= health == MemberHealth.Healthy ? HealthStatus.Healthy : HealthStatus.Unhealthy;
        var expected = (verdict.Value, health, health, tolerated, tolerated, tolerated, true);
        var seen = "";
        await UntilAsync(async () =>
        {
            var check = await CheckAsync(node);
            var status = await ReplicatedLocks.Get(other).GetStatusAsync(Patience);
            var members = await ConsensusMembers.Get(other).ListAsync();

            // The status lists only voters.
            var found = (check.Status, status.Members.FirstOrDefault(m => m.Id == id)?.Health ?? health,
                members.Members.Single(m => m.Id == id).Health, (int)check.Data["toleratedFailures"], status.ToleratedFailures,
                members.ToleratedFailures, check.Description!.Contains(words, StringComparison.Ordinal));
            seen = $"{found}: {check.Description}";
            return found == expected;
        }, () => seen);
    }

    private Task<HealthCheckResult> CheckAsync(int node) =>
        new QuorumHealthCheck(Patience).CheckHealthAsync(new AkkaHealthCheckContext(_cluster.Node(node)));
}
