using Akka.Configuration;

namespace Akka.Consensus.Cli;

/// <summary>The configuration files: those that are shipped with this program, and the user's.</summary>
internal static class HoconFiles
{
    private static readonly string[] NodeConcerns = ["consensus", "cluster", "remote", "serialization", "shutdown", "logging"];

    public static Config Node() => Stack([.. NodeConcerns.Select(Shipped), Consensus.ThreadsConfig()]);

    public static Config Client() => Shipped("client").WithFallback(Consensus.ThreadsConfig()).WithFallback(Shipped("serialization"));

    /// <summary>Reads a user's file, with its includes and the environment variables that it names.</summary>
    /// <exception cref="CliException">It cannot be read, or is invalid.</exception>
    public static Config Read(string path) => new HoconResolver(HoconSource.Read(path), Environment.GetEnvironmentVariable).Resolve();

    /// <summary>Combines several configurations. Earlier ones take precedence.</summary>
    public static Config Stack(params IEnumerable<Config> layers) =>
        layers.Where(layer => !layer.IsEmpty).Aggregate(Config.Empty, (above, below) => above.IsEmpty ? below : above.WithFallback(below));

    private static Config Shipped(string concern) =>
        ConfigurationFactory.ParseString(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "hocon", concern + ".conf")));
}
