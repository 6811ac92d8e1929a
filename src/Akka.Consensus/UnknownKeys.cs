using Akka.Configuration;

namespace Akka.Consensus;

/// <summary>Rejects configuration keys that nothing reads. An unnoticed mistake there causes an outage later.</summary>
internal static class UnknownKeys
{
    /// <summary>Sections that are passed on unchanged. Their keys are not checked.</summary>
    private static readonly string[] Foreign = ["dispatcher", "state-dispatcher", "transaction-dispatcher", "state-machines", "maps"];

    /// <summary>What Akka.Persistence reads from the section of any journal plugin.</summary>
    private static readonly string[] OfPersistence = Below("journal", """
        circuit-breaker event-adapter-bindings event-adapters max-message-batch-size replay-dispatcher replay-filter serializer
        supervisor-strategy
        """);

    private static readonly string[] Unchecked = [.. Foreign, .. OfPersistence];

    public static void Refuse(Config actual, Config known)
    {
        var keys = known.Leaves().Select(leaf => leaf.Path).ToHashSet(StringComparer.Ordinal);
        foreach (var (key, _) in actual.Leaves())
        {
            if (keys.Contains(key) || Unchecked.Any(f => key == f || key.StartsWith(f + ".", StringComparison.Ordinal)))
                continue;
            throw new ConsensusConfigurationException(
                $"akka.consensus.{Security.SecretText.OfName(key)} is not a setting. Correct or remove it. The library's reference.conf "
                + "lists all settings.");
        }
    }

    /// <summary>A warning for each known key that this kind of node does not read.</summary>
    public static IEnumerable<string> Warnings(Config system)
    {
        const string Voters = "akka.consensus.voters";
        var hasFixedId = system.GetString("akka.consensus.node-id", "") is [_, ..] && system.GetString("akka.consensus.name", "") is "";
        if (hasFixedId && system.GetInt(Voters) != ReferenceConfig.Read().GetInt(Voters))
            yield return $"The setting {Voters} has no effect on a node with a node-id. Change the voters with `akka-consensus members`.";
    }

    private static string[] Below(string section, string keys) =>
        [.. keys.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(key => $"{section}.{key}")];
}
