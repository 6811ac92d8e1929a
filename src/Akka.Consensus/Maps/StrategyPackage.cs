namespace Akka.Consensus.Maps;

/// <summary>Loads the strategies other than Paxos by name, so that only the applications that use them need their dependencies.</summary>
internal static class StrategyPackage
{
    private const string Name = "Akka.Consensus.Replication.Strategies";

    /// <summary>The type that starts the maps of these strategies; null if the application lacks the package.</summary>
    public static Type? Find() => Type.GetType($"Akka.Consensus.Replication.OtherStrategies, {Name}");

    /// <param name="maps">The maps with these strategies.</param>
    /// <exception cref="ConsensusConfigurationException">There is such a map, and the application lacks the package.</exception>
    public static void Require(IEnumerable<string> maps)
    {
        if (maps.FirstOrDefault() is { } map && Find() is null)
        {
            throw new ConsensusConfigurationException(
                $"akka.consensus.maps.{map}.strategy is not paxos. The other strategies need the package {Name}. Add a reference to it.");
        }
    }
}
