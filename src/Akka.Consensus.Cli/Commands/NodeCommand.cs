using System.CommandLine;
using System.Net;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Administration;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Cli;

/// <summary><c>node</c>: runs one node in the foreground.</summary>
internal static class NodeCommand
{
    public static Command Create()
    {
        var drain = MembersCommand.AboutNode("drain", "Hand over a node's leadership, and wait until it can be stopped safely.",
            (members, id, stop) => members.DrainAsync(id, stop), done: "may be stopped");
        var command = new Command("node", "Run one node in the foreground.") { drain };
        var node = new NodeOptions(command);
        var join = new Option<bool>("--join") { Description = "Wait to be added to a running group, instead of bootstrapping one." };
        var http = NodeHttp.Option();
        var stopTimeout = Duration.Option("--stop-timeout", "After a signal, wait this long until the node can be stopped safely.",
            usual: default, least: default);
        command.Add(join);
        command.Add(http);
        command.Add(stopTimeout);
        command.SetAction(parsed => RunAsync(node.Load(parsed, parsed.GetValue(join) ? NodeStart.Join : NodeStart.AsConfigured),
            http: parsed.GetValue(http), stopTimeout: parsed.GetValue(stopTimeout).Length));
        return command;
    }

    /// <summary>Runs a node until it is stopped.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="started">Starts further actors in the node.</param>
    /// <param name="http">Where to serve health and metrics; null for nowhere.</param>
    /// <param name="stopTimeout">How long the node may delay its shutdown to keep the quorum.</param>
    public static async Task<int> RunAsync(NodeSettings settings, Action<ActorSystem>? started = null, IPEndPoint? http = null,
        TimeSpan stopTimeout = default)
    {
        // Another core builds the wire's descriptors meanwhile. Otherwise the first message waits for them.
        _ = Task.Run(() => RuntimeHelpers.RunClassConstructor(typeof(MessageLimits<Serialization.Proto.Packet>).TypeHandle));

        // Before the folder and the port are taken, whose errors would hide this one.
        ConsensusSettings.Create(settings.Config.WithFallback(Consensus.DefaultConfig())).Setup.CheckVoter();
        using var interruption = new Interruption();
        if (OperatingSystem.IsWindows() && NodeLog.Own is not null)
            interruption.ListenToInput();
        using var pid = PidFile.Claim(settings.Id, settings.Folder);
        Permissions.Check(settings.Folder, settings.Files);
        using var heap = HeapGrowth.Limit();
        _ = NodeLog.BoundAsync(interruption.Token);

        // Before the node, whose start takes long with a large journal: a probe of liveness must not end it meanwhile.
        await using var endpoints = http is null ? null : await NodeHttp.StartAsync(http);
        if (await RunningNode.StartAsync(settings, interruption.Token) is not { } node)
            return ExitCodes.Success;
        endpoints?.Node = node.System;
        started?.Invoke(node.System);
        Terminal.Out.Line($"{settings.Id} runs, process {Environment.ProcessId}, data in {settings.Folder}");
        await node.RunAsync(() => SafeStop.WaitAsync(node.System, stopTimeout, CancellationToken.None), interruption.Token);
        return ExitCodes.Success;
    }
}
