using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Consensus.Tests.Fencing;

/// <summary>A guard has accepted a token of another group, which is above all tokens of this one.</summary>
public sealed class ForeignTokenSpec
{
    private static readonly FencingToken Foreign = FencingToken.Of(epoch: 1, number: 1);
    private static readonly FencingToken Own = new(7);

    [Fact]
    public async Task A_guard_in_a_table_should_name_the_cause_and_a_remedy_that_works()
    {
        using var database = new SqlDatabase();
        await database.WriteAsync("stock", Foreign);

        var refusal = await Assert.ThrowsAsync<StaleTokenException>(() => database.WriteAsync("stock", Own));

        Assert.Matches("'stock'.*WithConsensusForDevelopment.*row from the table fencing_tokens", refusal.Message);
        await using var connection = database.Open();
        SqlDatabase.Execute(connection, "DELETE FROM fencing_tokens WHERE resource = 'stock'");
        await database.WriteAsync("stock", Own);
        Assert.Equal([Foreign.Value, Own.Value], database.Written());
    }

    [Fact]
    public void A_guard_in_memory_should_name_the_cause_and_its_own_remedy()
    {
        var guards = new FencingGuards();
        guards.Accept("stock", Foreign);

        Assert.Matches("another group.*restart the process", Assert.Throws<StaleTokenException>(() => guards.Accept("stock", Own)).Message);
    }

    [Fact]
    public async Task Work_that_is_refused_twice_should_degrade_health()
    {
        using var host = TestHost.Create(akka => akka.WithConsensusForDevelopment());
        await host.StartAsync();

        await RefuseTwiceAsync(ReplicatedLocks.Get(host.System()), () => Task.FromResult(Foreign)).WaitAsync(Patience);
        var health = await new SessionHealthCheck().CheckHealthAsync(new AkkaHealthCheckContext(host.System()));
        await LocalGroup.AbortAsync(host.System());

        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Matches("'work'.*'stock' has a token of another group", health.Description);
    }

    [Fact]
    public void The_finding_should_expire_after_the_last_refusal() => ConsensusSimulation.Run(async sim =>
    {
        var locks = (ReplicatedLocks)sim.Process("worker").Locks;
        await RefuseTwiceAsync(locks, () => Task.FromResult(Foreign));
        Assert.NotNull(locks.Client.ForeignTokens.Problem);

        await sim.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Null(locks.Client.ForeignTokens.Problem);
    });

    [Fact]
    public void Newer_tokens_of_the_same_group_should_not_be_taken_for_foreign() => ConsensusSimulation.Run(async sim =>
    {
        var locks = (ReplicatedLocks)sim.Process("worker").Locks;

        await RefuseTwiceAsync(locks, async () =>
        {
            await using var other = await locks.Get("other").AcquireAsync();
            return other.Token;
        });

        Assert.Null(locks.Client.ForeignTokens.Problem);
    });

    // Each attempt gets a new guard, as after a restart. Only the third has seen no higher token.
    private static Task RefuseTwiceAsync(IReplicatedLocks locks, Func<Task<FencingToken>> higher)
    {
        var attempts = 0;
        return locks.Get("work").RunWhileHeldAsync(async (held, _) =>
        {
            var guard = new FencingGuard("stock");
            if (++attempts <= 2)
                guard.Accept(await higher());
            guard.Accept(held.Token);
        });
    }
}
