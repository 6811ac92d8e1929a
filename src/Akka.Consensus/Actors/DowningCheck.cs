using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>
/// Warns once if Akka's split brain resolver can down the side of a partition that has the majority of the voters. Nobody would get a lock
/// then. Not thread-safe.
/// </summary>
/// <param name="config">The ActorSystem's configuration.</param>
/// <param name="role">The cluster role of the voters.</param>
/// <param name="log">Takes the warning.</param>
internal sealed class DowningCheck(Config config, string role, ILoggingAdapter log)
{
    private const string Resolver = "akka.cluster.split-brain-resolver";

    private int _members;
    private bool _hasWarned;

    /// <summary>Whether our downing provider is configured. It is the only one in this assembly.</summary>
    public static bool HasOurProvider(ActorSystem system) =>
        system.Settings.HasCluster && Cluster.Cluster.Get(system).Settings.DowningProviderType.Assembly == typeof(DowningCheck).Assembly;

    /// <summary>Whether the resolver can keep the wrong side depends on who the members are, so each is checked when it is up.</summary>
    public void Observe(Member member)
    {
        _members++;
        if (_hasWarned || !config.GetString("akka.cluster.downing-provider-class", "").Contains(".SBR.", StringComparison.Ordinal))
            return;
        var strategy = config.GetString($"{Resolver}.active-strategy", "");
        _hasWarned = strategy switch
        {
            "keep-majority" or "static-quorum" => config.GetString($"{Resolver}.{strategy}.role", "") is var counted && counted != role
                && member.HasRole(role) != (counted.Length == 0 || member.HasRole(counted)),
            "keep-oldest" => _members > 1,
            _ => false,
        };
        if (_hasWarned)
        {
            log.Warning("In a network partition, the downing strategy {0} can shut down the side that has the majority of the voters, "
                + "after which no lock is granted. If you are adding or removing Akka.Consensus, finish this rolling restart unchanged. "
                + "To keep the library, wait until `akka-consensus status` is healthy, and then add WithConsensusClustering() (in HOCON: "
                + "ConsensusDowningProvider) in a separate rolling restart.", strategy);
        }
    }
}
