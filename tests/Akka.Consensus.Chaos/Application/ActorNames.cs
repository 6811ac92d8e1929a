namespace Akka.Consensus.Chaos.Application;

/// <summary>The actors of the application. A name is KIND:ID, and the kind selects the proxy, region or router.</summary>
internal static class ActorNames
{
    public const string Singleton = "singleton:idle";
    public const string BusySingleton = "singleton:busy";

    /// <summary>Gets no request after the first, so only its shard's memory restarts it.</summary>
    public const string Remembered = "remembered:quiet";

    public const int Daemons = 2;

    /// <summary>The actors without a backlog. Their response times measure an outage.</summary>
    public static IReadOnlyList<string> Idle { get; } =
        [Singleton, .. Enumerable.Range(0, 5).Select(i => $"entity:{i}"), "remembered:0", "remembered:1"];

    /// <summary>The actors to which every member sends requests all the time.</summary>
    public static IEnumerable<string> Probed(IEnumerable<int> replicas) =>
    [
        .. Idle, BusySingleton, "entity:busy", .. Enumerable.Range(0, Daemons).Select(i => $"daemon:{i}"),
        .. replicas.Select(i => $"routee:{i}"),
    ];

    public static bool IsBusy(string name) => name.EndsWith(":busy", StringComparison.Ordinal);
}
