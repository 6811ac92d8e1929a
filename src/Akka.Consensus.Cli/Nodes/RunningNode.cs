using Akka.Actor;

namespace Akka.Consensus.Cli;

/// <summary>The node in this process, from its start to its orderly shutdown.</summary>
internal sealed class RunningNode
{
    // A node that is stopped should end soon. If it cannot leave in time, the others detect that.
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(2.5);

    private readonly string _id;
    private readonly ActorSystem _system;
    private readonly Consensus _consensus;

    private RunningNode(string id, ActorSystem system, Consensus consensus)
    {
        _id = id;
        _system = system;
        _consensus = consensus;
    }

    /// <summary>The node's ActorSystem.</summary>
    public ActorSystem System => _system;

    public static async Task<RunningNode> StartAsync(NodeSettings settings)
    {
        RequireFreePort(settings);

        // Includes the serializers, because clients may send requests before the node has loaded them.
        var system = ActorSystem.Create(LocalCluster.SystemName, settings.Config.WithFallback(Consensus.DefaultConfig()));
        try
        {
            if (system.Settings.Config.GetConfig("akka.consensus.maps").AsEnumerable().Any())
                Replication.ReplicatedMaps.Get(system);
            return new RunningNode(settings.Id, system, Consensus.Get(system));
        }
        catch
        {
            await StopAsync(system);
            throw;
        }
    }

    /// <summary>Runs until stopped. Throws if the node ends by itself.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = stop.Register(stopped.SetResult);
        _system.ActorOf(Props.Create<Successors>(), "consensus-successors");
        _ = ClusterFormation.RunAsync(_system, _id, stop); // completes by itself, at the latest when the process ends
        var first = await Task.WhenAny(stopped.Task, _consensus.Failed, _system.WhenTerminated);
        await StopAsync(_system);
        if (first == _consensus.Failed)
            throw new CliException(await _consensus.Failed);

        if (first == _system.WhenTerminated)
            throw new CliException("the node left the cluster and ended; its log says why. Restart it to continue.");
    }

    // Akka reports this too, but within twenty lines.
    private static void RequireFreePort(NodeSettings settings)
    {
        var tcp = settings.Config.GetConfig("akka.remote.dot-netty.tcp");
        var (host, port) = (tcp.GetString("hostname"), tcp.GetInt("port"));
        if (Ports.WhyNot(host, port) is { } reason)
        {
            throw new CliException(
                $"{settings.Id} cannot listen on {host}:{port}: {reason}; stop what uses the port, or configure another.");
        }
    }

    private static async Task StopAsync(ActorSystem system)
    {
        var stopped = CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await Task.WhenAny(stopped, Task.Delay(StopPatience));
    }
}
