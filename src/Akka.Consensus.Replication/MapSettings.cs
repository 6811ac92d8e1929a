using System.Collections.Immutable;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Replication;

/// <summary>The settings of a map, below <c>akka.consensus.maps</c>.</summary>
/// <param name="Name">The name of the map.</param>
/// <param name="Strategy">One of <see cref="Strategies"/>.</param>
/// <param name="ReadFrom">The id of the node whose copy this process prefers to read; empty for its own, or any.</param>
/// <param name="BackupInterval">With backups: the time between two copies.</param>
internal sealed record MapSettings(string Name, string Strategy, string ReadFrom, TimeSpan BackupInterval)
{
    private static readonly string NameRule = $"must have 1 to {MapCatalog.MaxNameLength} ASCII letters, digits, '-' or '_'";

    private static readonly Config Defaults =
        ConfigurationFactory.ParseString($"""strategy = {Strategies.Paxos}, read-from = "", backup-interval = 10s""");

    /// <summary>The settings of a map that has none in the configuration.</summary>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static MapSettings Undeclared(string name) => MapCatalog.IsMapName(name)
        ? new MapSettings(name, Strategies.Paxos, ReadFrom: "", BackupInterval: default)
        : throw new ArgumentException($"The name of the map '{name}' {NameRule}.", nameof(name));

    /// <summary>Reads the settings of all maps.</summary>
    /// <exception cref="ConsensusConfigurationException">A key is unknown, or a value is invalid.</exception>
    public static ImmutableArray<MapSettings> Read(Config system, ConsensusSettings consensus)
    {
        var maps = system.GetConfig("akka.consensus.maps");
        return [.. maps.AsEnumerable().OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => Read(m.Key, maps, consensus))];
    }

    /// <summary>The voter whose copy this process reads if any copy will do; null if it has no preference.</summary>
    public NodeId? Nearest(ConsensusSettings consensus) =>
        ReadFrom.Length > 0 ? new NodeId(ReadFrom) : consensus.NodeId.Value.Length > 0 ? consensus.NodeId : null;

    private static MapSettings Read(string name, Config maps, ConsensusSettings consensus)
    {
        var path = $"akka.consensus.maps.{name}";
        if (!MapCatalog.IsMapName(name))
            throw new ConsensusConfigurationException($"The name of the map {path} {NameRule}.");
        if (!maps.Root.GetObject().GetKey(name).IsObject())
            throw new ConsensusConfigurationException($"{path} must be a section, such as {name} {{ strategy = {Strategies.Paxos} }}.");
        var own = maps.GetConfig(name);
        foreach (var (key, _) in own.AsEnumerable())
        {
            if (!Defaults.HasPath(key))
                throw new ConsensusConfigurationException(
                    $"{path}.{key} is not a setting. The settings are {string.Join(", ", Defaults.AsEnumerable().Select(d => d.Key))}.");
        }

        own = own.WithFallback(Defaults);
        var strategy = own.GetString("strategy");
        if (!Strategies.All.Contains(strategy))
            throw new ConsensusConfigurationException(
                $"{path}.strategy must be one of {string.Join(", ", Strategies.All)}, and not '{strategy}'.");
        var from = own.GetString("read-from");
        if (from.Length > 0 && !consensus.MayVote(new NodeId(from)))
            throw new ConsensusConfigurationException($"{path}.read-from must be one of akka.consensus.members, and not '{from}'.");
        return new MapSettings(name, strategy, from, IntervalOf(own, path));
    }

    private static TimeSpan IntervalOf(Config own, string path)
    {
        try
        {
            if (own.GetDuration("backup-interval") is var interval && interval > TimeSpan.Zero
                && interval <= Durations.Day)
            {
                return interval;
            }
        }
        catch (ConsensusConfigurationException)
        {
            // the same as a value out of range
        }

        throw new ConsensusConfigurationException($"{path}.backup-interval must be a time such as 10s, up to a day.");
    }
}
