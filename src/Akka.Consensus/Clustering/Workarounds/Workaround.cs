using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering.Workarounds;

/// <summary>A correction of Akka's behavior, as docs/reference/akka-workarounds.md names it. Safety depends on none. Thread-safe.</summary>
internal sealed class Workaround(string name, Predicate<ActorSystem> isRecognized)
{
    private const string Switch = "akka.consensus.akka-workarounds";

    public static readonly Workaround Connections = new("connection monitor", AkkaEndpoints.AreConnectionsKnown);
    public static readonly Workaround SystemMessages = new("system message retention", AkkaEndpoints.AreKnown);
    public static readonly Workaround SeedNodes = new("deferred seed nodes", _ => AkkaSeeds.AreKnown);
    public static readonly Workaround Shards = new("hand-off confirmation, stray shards", _ => ShardingProtocol.IsKnown);
    public static readonly Workaround ClusterEvents = new("cluster events", _ => true);
    public static readonly Workaround DirectRows = new("direct rows", _ => AkkaJournal.IsKnown);
    public static readonly Workaround OrderedPills = new("PoisonPill in order", _ => HiddenPill.IsPossible);

    /// <summary>The cluster starts before <see cref="ConsensusSettings"/> has added the default and rejected an invalid value.</summary>
    public static bool AreOff(Config config) => SettingValues.ParseSwitch(config.GetString(Switch, "on") ?? "") == false;

    /// <summary>Names the workarounds that this process needs, but cannot use; null if there are none.</summary>
    public static string? ProblemOf(ActorSystem system) =>
        Checks.Of(system).Where(check => !check.Value).Select(check => check.Key).Order().ToList() is [_, ..] off ? Describe(off) : null;

    /// <summary>Checks Akka at the first call, which is made when the node starts.</summary>
    public bool IsOn(ActorSystem system)
    {
        var checks = Checks.Of(system);
        if (checks.AreOff)
            return false;
        if (!checks.ContainsKey(name) && checks.TryAdd(name, isRecognized(system)) && !checks[name])
            system.ConsensusLog().Warning("{0}", Describe([name]));
        return checks[name];
    }

    private static string Describe(List<string> off) =>
        $"Parts of {LocalActors.AkkaVersion} are not recognized, so these workarounds are off: {string.Join(", ", off)}. Locks and leases "
        + "are still safe, but recovery from a fault may be slow or need a restart. Upgrade Akka.Consensus, or use an earlier Akka.NET.";

    private sealed class Checks(bool areOff) : ConcurrentDictionary<string, bool>, IExtension
    {
        /// <summary>Each entity asks when it starts, and reading the configuration is slow.</summary>
        public bool AreOff => areOff;

        public static Checks Of(ActorSystem system) => SystemExtension<Checks>.Of(system, s => new(Workaround.AreOff(s.Settings.Config)));
    }
}
