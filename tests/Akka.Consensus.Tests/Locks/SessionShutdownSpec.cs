using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Tests.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>What a stopping process leaves for its successor, which closes a session that was given up without a confirmation.</summary>
public sealed class SessionShutdownSpec
{
    [Fact]
    public async Task A_session_whose_users_stop_in_time_should_be_reported_as_closed() =>
        Assert.Equal([true], await ReportsAsync(Patience, CoordinatedShutdown.PhaseServiceStop));

    [Fact]
    public async Task A_session_whose_users_stop_with_the_system_should_be_left_to_the_successor() =>
        Assert.Equal([false], await ReportsAsync(TimeSpan.Zero, CoordinatedShutdown.PhaseBeforeActorSystemTerminate));

    [Fact]
    public async Task A_session_whose_users_outlive_the_system_should_be_left_to_expire() =>
        Assert.Empty(await ReportsAsync(TimeSpan.Zero, stoppingPhase: null));

    private static async Task<List<bool>> ReportsAsync(TimeSpan limit, string? stoppingPhase)
    {
        using var host = TestHost.Create(akka => akka.WithConsensusForDevelopment());
        await host.StartAsync();
        var (system, shutdown, user, reports) = (host.System(), new SessionShutdown(), new TaskCompletionSource(), new List<bool>());
        var locks = (ReplicatedLocks)ReplicatedLocks.Get(system);
        await locks.Get("x").AcquireAsync(Patience);
        shutdown.KeepOpenUntil(() => user.Task);
        shutdown.Register(system, locks.Client, limit, reports.Add);
        if (stoppingPhase is not null)
        {
            CoordinatedShutdown.Get(system).AddTask(stoppingPhase, "stop-user", () =>
            {
                user.SetResult();
                return Task.FromResult(Done.Instance);
            });
        }

        await host.StopAsync();
        await system.WhenTerminated.WaitAsync(Patience);
        return reports;
    }
}
