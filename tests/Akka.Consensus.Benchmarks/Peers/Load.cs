namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Clients that repeat pairs of acquire and release.</summary>
/// <param name="Clients">How many.</param>
/// <param name="Seconds">The time that is measured.</param>
/// <param name="Hot">Whether all want the same lock.</param>
/// <param name="WarmUp">The seconds before the measurement. A new .NET or Java client compiles for about five.</param>
internal sealed record Load(int Clients, int Seconds, bool Hot = false, int WarmUp = 6);
