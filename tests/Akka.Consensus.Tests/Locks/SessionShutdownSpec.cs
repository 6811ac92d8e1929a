using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.Locks.Witness;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>What a node leaves for its successor if the users of its locks are too late for the session to be closed.</summary>
public sealed class SessionShutdownSpec : TestBed
{
    private FileInfo[] SessionFiles => new DirectoryInfo(Folder).GetFiles($"*{Path.GetExtension(SessionFile.NewPath(Folder))}");

    [Fact]
    public async Task Users_that_stop_with_the_system_should_leave_a_file_that_counts_only_after_the_exit()
    {
        await RunAsync(userStops: true);

        Assert.Equal(OperatingSystem.IsLinux() ? 1 : 0, SessionFiles.Count(file => file.Length > 0));
        Assert.Empty(SessionFile.FindProven(Folder, Assert.Fail));
    }

    [Fact]
    public async Task Users_that_outlive_the_system_should_leave_the_session_to_expire()
    {
        await RunAsync(userStops: false);

        Assert.Empty(SessionFiles);
    }

    // Akka.Cluster starts a CoordinatedShutdown when its actors stop. Its tasks then race with whoever deletes the folder.
    [Fact]
    public async Task A_shutdown_that_outlasts_an_aborted_system_should_not_write_to_the_data_directory()
    {
        var system = (await StartHostAsync(CreateHost())).System();
        await ReplicatedLocks.Get(system).Get("x").AcquireAsync(Patience);
        var recorder = SessionRecorder.Of(system);

        await LocalGroup.AbortAsync(system);
        recorder.Closed(isConfirmed: false);

        Assert.Empty(SessionFiles);
    }

    private IHost CreateHost()
    {
        var builder = Host.CreateEmptyApplicationBuilder(TestHost.Settings);
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = ERROR, consensus.client.leave-timeout = 100ms }", HoconAddMode.Prepend)
            .WithConsensusForDevelopment(options => options.DataDirectory = Folder).WithConsensusClustering());
        return builder.Build();
    }

    private async Task RunAsync(bool userStops)
    {
        using var host = CreateHost();
        await host.StartAsync();
        var (system, user) = (host.System(), new TaskCompletionSource());
        var locks = (ReplicatedLocks)ReplicatedLocks.Get(system);
        await locks.Get("x").AcquireAsync(Patience);
        locks.Shutdown.KeepOpenUntil(() => user.Task);
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "stop-user", () =>
        {
            if (userStops)
                user.SetResult();
            return Task.FromResult(Done.Instance);
        });

        await host.StopAsync();
        await system.WhenTerminated.WaitAsync(Patience);
    }
}
