using System.Globalization;

namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>The settings of one node of the test application.</summary>
/// <param name="Name">The node's name, which is also a voter's id.</param>
/// <param name="Port">The port that it listens on.</param>
/// <param name="SeedPort">The port of the first node, which forms the cluster.</param>
/// <param name="Voters">The ids of the voters.</param>
/// <param name="Folder">The folder for the shared files and the voters' journals.</param>
public sealed record HostSettings(string Name, int Port, int SeedPort, IReadOnlyList<string> Voters, string Folder)
{
    /// <summary>How long the cluster keeps the leases of a partitioned node.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(5);

    private const string Lease = "akka.coordination.lease.consensus";

    /// <summary>The node's command-line arguments.</summary>
    public IReadOnlyList<string> Arguments =>
        [Name, Port.ToString(CultureInfo.InvariantCulture), SeedPort.ToString(CultureInfo.InvariantCulture), string.Join(',', Voters),
            Folder];

    /// <summary>
    /// The node's configuration. A large clock drift bound makes the node give up its leases two seconds before the cluster expires them,
    /// which gives a busy machine time to stop their owners. The failure detector tolerates nodes that only wait for a CPU core.
    /// </summary>
    public string Hocon => $$"""
        akka {
          loglevel = ERROR
          actor.provider = cluster
          remote.retry-gate-closed-for = 200ms
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{Port}}, applied-adapters = [trttl] }
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          coordination.lease.consensus {
            lease-class = "Akka.Consensus.Lease.ConsensusLease, Akka.Consensus"
            lease-operation-timeout = 10s
          }
          cluster {
            seed-nodes = ["akka.trttl.tcp://{{HostApplication.SystemName}}@127.0.0.1:{{SeedPort}}"]
            roles = [{{(Voters.Contains(Name) ? $"consensus, consensus-node.{Name}" : "")}}]
            gossip-interval = 200ms
            leader-actions-interval = 200ms
            unreachable-nodes-reaper-interval = 200ms
            periodic-tasks-initial-delay = 100ms
            failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 8s }
            singleton { use-lease = "{{Lease}}", lease-retry-interval = 200ms }
            sharding {
              use-lease = "{{Lease}}"
              lease-retry-interval = 200ms
              state-store-mode = ddata
              retry-interval = 500ms
              passivate-idle-entity-after = off
            }
            downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
            split-brain-resolver {
              active-strategy = lease-majority
              stable-after = 1s
              down-all-when-unstable = 30s
              lease-majority { lease-implementation = "{{Lease}}", acquire-lease-delay-for-minority = 1s }
            }
          }
          consensus {
            node-id = "{{Name}}"
            members = [{{string.Join(", ", Voters)}}]
            data-dir = {{Quoted(Path.Combine(Folder, Name))}}
            client { session-ttl = {{TimeToLive.TotalSeconds}}s, clock-drift = 0.2 }
          }
        }
        """;

    public static HostSettings Parse(IReadOnlyList<string> arguments) =>
        new(arguments[0], int.Parse(arguments[1], CultureInfo.InvariantCulture),
        int.Parse(arguments[2], CultureInfo.InvariantCulture), arguments[3].Split(','), arguments[4]);
}
