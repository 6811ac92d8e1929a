using Akka.Actor;
using Akka.Consensus.Clustering.Joining;

namespace Akka.Consensus.Cli;

/// <summary>The node in this process, from its start to its orderly shutdown.</summary>
internal sealed class RunningNode
{
    // A node that is stopped should end soon. If it cannot leave in time, the others detect that.
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(2.5);

    private const int AttemptsForEachNotice = 30;

    private readonly ActorSystem _system;
    private readonly Consensus _consensus;

    private RunningNode(ActorSystem system, Consensus consensus)
    {
        _system = system;
        _consensus = consensus;
    }

    /// <summary>The node's ActorSystem.</summary>
    public ActorSystem System => _system;

    /// <returns>Null if it was stopped before its own name resolved.</returns>
    public static async Task<RunningNode?> StartAsync(NodeSettings settings, CancellationToken stop)
    {
        if (!await WaitForNameAsync(settings, stop))
            return null;
        RequireFreePort(settings);

        // Includes the serializers, because clients may send requests before the node has loaded them.
        var system = ActorSystem.Create(LocalCluster.SystemName, settings.Config.WithFallback(Consensus.DefaultConfig()));
        try
        {
            if (system.Settings.Config.GetConfig("akka.consensus.maps").AsEnumerable().Any())
                Replication.ReplicatedMaps.Get(system);
            return new RunningNode(system, Consensus.Get(system));
        }
        catch
        {
            await StopAsync(system);
            throw;
        }
    }

    /// <summary>Runs until stopped. Throws if the node ends by itself.</summary>
    public async Task RunAsync(Func<Task> beforeStop, CancellationToken stop)
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = stop.Register(stopped.SetResult);
        _system.ActorOf(Props.Create<Successors>(), "consensus-successors");
        _ = new ClusterFormation(_system, Terminal.Out.Line).RunAsync(stop); // completes by itself, at the latest when the process ends
        _ = SecondCluster.WatchAsync(_system, stop);
        var first = await Task.WhenAny(stopped.Task, _consensus.Failed, _system.WhenTerminated);
        if (first == stopped.Task)
            await beforeStop();
        await StopAsync(_system);
        if (first == _consensus.Failed)
            throw new CliException(await _consensus.Failed);

        if (first == _system.WhenTerminated)
            throw new CliException("The node has left the Akka cluster and shut down. See its log, and restart it.");
    }

    /// <summary>The name of a pod or a container may be published only after it has started.</summary>
    private static async Task<bool> WaitForNameAsync(NodeSettings settings, CancellationToken stop)
    {
        var host = settings.Config.GetString("akka.remote.dot-netty.tcp.hostname");
        for (var attempt = 0; !Ports.Resolves(host) && !stop.IsCancellationRequested; attempt++)
        {
            if (attempt % AttemptsForEachNotice == 0)
                Failures.Warn($"{settings.Id} waits for its host name '{host}' to resolve. Check the spelling of that name.");
            await Task.Delay(TimeSpan.FromSeconds(1), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return !stop.IsCancellationRequested;
    }

    // Akka reports this too, but within twenty lines.
    private static void RequireFreePort(NodeSettings settings)
    {
        var tcp = settings.Config.GetConfig("akka.remote.dot-netty.tcp");
        var (host, port) = (tcp.GetString("hostname"), tcp.GetInt("port"));
        if (Ports.WhyNot(host, port) is { } reason)
        {
            throw new CliException(
                $"{settings.Id} cannot listen on {host}:{port}: {reason.TrimEnd('.')}. Stop the program that uses the port, or configure "
                    + "another port.");
        }
    }

    private static async Task StopAsync(ActorSystem system)
    {
        var stopped = CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await Task.WhenAny(stopped, Task.Delay(StopPatience));
    }
}
