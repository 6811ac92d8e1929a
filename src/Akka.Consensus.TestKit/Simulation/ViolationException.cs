namespace Akka.Consensus.Simulation;

/// <summary>An invariant was violated.</summary>
/// <param name="id">The name of the oracle.</param>
/// <param name="what">A description of the violation.</param>
internal sealed class ViolationException(string id, string what) : Exception($"{id}: {what}")
{
    public string Id { get; } = id;
}
