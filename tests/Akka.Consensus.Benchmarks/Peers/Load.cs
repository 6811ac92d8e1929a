using Akka.Consensus.Cli.Lab.Bench;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Clients that repeat pairs of acquire and release.</summary>
/// <param name="Clients">How many.</param>
/// <param name="Seconds">The time that is measured.</param>
/// <param name="Hot">Whether all want the same lock.</param>
/// <param name="WarmUp">The seconds before the measurement. A new .NET or Java process compiles for about five.</param>
internal sealed record Load(int Clients, int Seconds, bool Hot = false, int WarmUp = 6)
{
    /// <summary>Whether each client has a session and a connection of its own.</summary>
    public bool Apart { get; init; }

    /// <summary>Whether the clients repeat a replicated command, in place of a pair.</summary>
    public bool Commands { get; init; }

    public BenchExtent ToExtent() => BenchExtent.Of(TimeSpan.FromSeconds(Seconds), WarmUp);
}
