using System.Collections.Immutable;
using Akka.Configuration;
using Akka.Consensus.Serialization;

namespace Akka.Consensus;

/// <summary>
/// Akka.Remote's untrusted mode, set up so that a cluster with this library works. An outside process can then neither stop an actor
/// (<c>PoisonPill</c>, <c>Kill</c>, system messages) nor deploy one. By actor selection it reaches only the actors that the cluster itself
/// needs.
/// </summary>
/// <remarks>
/// Akka cannot prevent a process that the transport accepts from: joining the cluster, or declaring members leaving or down; publishing by
/// Distributed PubSub; sending any message to an actor whose path it knows; forging the sender of a message; and connecting with another
/// node's address, after which Akka sends it that node's messages. So accept only processes that may do this, by mutual TLS. Against the
/// last two, the members have <c>akka.consensus.group-key</c>: a message in a member's name counts only if it is encrypted with this key,
/// and no other process can read it.
/// </remarks>
internal static class UntrustedMode
{
    /// <summary>
    /// The paths that Akka.Cluster, its remote death watch and Distributed PubSub reach by actor selection on other nodes.
    /// </summary>
    public static ImmutableArray<string> SelectionPaths { get; } =
    [
        "/system/cluster/core/daemon",
        "/system/cluster/heartbeatReceiver",
        "/system/remote-watcher",
        "/system/distributedPubSubMediator",
    ];

    /// <summary>Returns the configuration that turns it on.</summary>
    /// <param name="further">Further actors that the application reaches by actor selection on other nodes, such as the routees of
    /// a group router. Akka's own extensions need no entry.</param>
    public static Config With(IEnumerable<string> further)
    {
        ArgumentNullException.ThrowIfNull(further);
        var paths = SelectionPaths.Concat(further).Distinct(StringComparer.Ordinal).Select(path => '"' + path + '"');
        return ConfigurationFactory.ParseString($$"""
            akka.remote { untrusted-mode = on, trusted-selection-paths = [{{string.Join(", ", paths)}}] }
            akka.actor.serializers {
              akka-containers = "{{typeof(SelectionScreen).FullName}}, Akka.Consensus"
              akka-misc = "{{typeof(MiscScreen).FullName}}, Akka.Consensus"
              akka-system-msg = "{{typeof(SystemMessageScreen).FullName}}, Akka.Consensus"
              proto = "{{typeof(ProtobufScreen).FullName}}, Akka.Consensus"
            }
            """);
    }
}
