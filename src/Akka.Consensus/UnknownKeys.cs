using Akka.Configuration;
using Akka.Configuration.Hocon;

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
        var keys = Keys(known.Root, "").ToHashSet(StringComparer.Ordinal);
        foreach (var key in Keys(actual.Root, ""))
        {
            if (keys.Contains(key) || Unchecked.Any(f => key == f || key.StartsWith(f + ".", StringComparison.Ordinal)))
                continue;
            throw new ConsensusConfigurationException($"akka.consensus.{key} is not a setting. {Suggestion(key, keys)}");
        }
    }

    private static string[] Below(string section, string keys) =>
        [.. keys.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(key => $"{section}.{key}")];

    /// <summary>
    /// Suggests the keys of the same name in other sections. Otherwise it suggests the key with the longest common prefix, since most
    /// mistakes are at the end of a key.
    /// </summary>
    private static string Suggestion(string key, IReadOnlyCollection<string> known)
    {
        var namesakes = known.Where(k => NameOf(k) == NameOf(key)).Order(StringComparer.Ordinal).ToList();
        if (namesakes.Count > 0)
            return $"Did you mean {string.Join(" or ", namesakes.Select(k => $"akka.consensus.{k}"))}?";
        var nearest = known.Order(StringComparer.Ordinal).MaxBy(k => Alike(key, k))!;
        return Alike(key, nearest) > key.LastIndexOf('.') + 1
            ? $"Did you mean akka.consensus.{nearest}?"
            : "The library's reference.conf lists all settings.";
    }

    private static string NameOf(string key) => key[(key.LastIndexOf('.') + 1)..];

    private static int Alike(string left, string right) => left.Zip(right).TakeWhile(pair => pair.Item1 == pair.Item2).Count();

    private static IEnumerable<string> Keys(HoconValue value, string path)
    {
        if (!value.IsObject())
            return [path];
        return value.GetObject().Items.SelectMany(item => Keys(item.Value, path.Length == 0 ? item.Key : $"{path}.{item.Key}"));
    }
}
