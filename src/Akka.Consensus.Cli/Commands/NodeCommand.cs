using System.CommandLine;
using Akka.Actor;

namespace Akka.Consensus.Cli;

/// <summary><c>node</c>: runs one node in the foreground.</summary>
internal static class NodeCommand
{
    public static Command Create()
    {
        var drain = MembersCommand.AboutNode("drain", "Prepare a node to be stopped, and say when it may be.",
            (members, id, stop) => members.DrainAsync(id, stop), done: "may be stopped");
        var command = new Command("node", "Run one node in the foreground.") { drain };
        var node = new NodeOptions(command);
        var join = new Option<bool>("--join") { Description = "Wait to be added to a running group, instead of founding one." };
        command.Add(join);
        command.SetAction(parsed => RunAsync(node.Load(parsed, parsed.GetValue(join) ? NodeStart.Join : NodeStart.AsConfigured)));
        return command;
    }

    /// <summary>Runs a node until it is stopped.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="started">Starts further actors in the node.</param>
    public static async Task<int> RunAsync(NodeSettings settings, Action<ActorSystem>? started = null)
    {
        // Before the folder and the port are taken, whose errors would hide this one.
        ConsensusSettings.Create(settings.Config.WithFallback(Consensus.DefaultConfig())).CheckVoter();
        using var interruption = new Interruption();
        using var pid = PidFile.Claim(settings.Id, settings.Folder);
        Permissions.Check(settings.Folder, settings.Files);
        _ = NodeLog.BoundAsync(interruption.Token);
        var node = await RunningNode.StartAsync(settings);
        started?.Invoke(node.System);
        Terminal.Out.Line($"{settings.Id} runs, process {Environment.ProcessId}, data in {settings.Folder}");
        await node.RunAsync(interruption.Token);
        return ExitCodes.Success;
    }
}
