using System.CommandLine;
using Akka.Configuration;
using Akka.Consensus.Replication;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>A node of <c>compare</c>: like <c>node</c>, with copies of replicated maps. Hidden: not for users.</summary>
internal static class CompareNodeCommand
{
    public const string Name = "compare-node";

    /// <summary>The time between two copies, if the strategy is to make backups.</summary>
    public static readonly TimeSpan BackupInterval = TimeSpan.FromSeconds(5);

    private const string MapsKey = "akka.consensus.maps";
    private const string FileName = "compare.conf";

    public static Command Create()
    {
        var id = new Option<string>("--id") { Required = true };
        var data = new Option<string>("--data") { Required = true };
        var command = new Command(Name, "Run a node of `compare`.") { id, data };
        command.Hidden = true;
        command.SetAction(parsed => RunAsync(parsed.GetRequiredValue(id), parsed.GetRequiredValue(data)));
        return command;
    }

    /// <summary>Writes what only this command reads, into a node's folder.</summary>
    /// <param name="node">The node.</param>
    /// <param name="strategies">The strategies of its maps, each of which has the name of its strategy.</param>
    /// <param name="ownPort">The port at which it listens, if others reach it at another; null if not.</param>
    public static void Configure(LocalNode node, IReadOnlyList<Strategy> strategies, int? ownPort) =>
        File.WriteAllText(Path.Combine(node.Folder, FileName), $$"""
            {{string.Join('\n', strategies.Select(s =>
                $"{MapsKey}.{s.Word} {{ strategy = {s.Word}, backup-interval = {BackupInterval.TotalSeconds}s }}"))}}
            {{(ownPort is { } own ? $$"""
                akka.remote.dot-netty.tcp { port = {{own}}, public-hostname = "{{LocalCluster.Host}}", public-port = {{node.Port}} }
                """ : "")}}
            """);

    private static Task<int> RunAsync(string id, string data)
    {
        var settings = NodeSettings.Load(id, [], data, Config.Empty);
        var own = HoconFiles.Read(Path.Combine(settings.Folder, FileName));
        return NodeCommand.RunAsync(settings with { Config = own.WithFallback(settings.Config) }, system =>
        {
            var maps = ReplicatedMaps.Get(system);
            foreach (var strategy in Strategy.All.Where(s => own.HasPath($"{MapsKey}.{s.Word}")))
                system.ActorOf(Akka.Actor.Props.Create(() => new MapCallActor(maps.Get(strategy.Word))), MapCallActor.NameOf(strategy));
        });
    }
}
