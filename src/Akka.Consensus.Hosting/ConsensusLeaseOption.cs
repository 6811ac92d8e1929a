using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Lease;
using Akka.Hosting;
using Akka.Hosting.Coordination;

namespace Akka.Consensus.Hosting;

/// <summary>
/// The lease of Akka.Consensus for <c>LeaseImplementation</c> in the options of Akka.Cluster.Hosting: <c>ClusterSingletonOptions</c>,
/// <c>ShardOptions</c> and <c>LeaseMajorityOption</c>. A null property keeps the HOCON setting.
/// </summary>
/// <remarks>
/// Akka.Cluster.Hosting uses only its configuration path. So also call <c>WithConsensusLease</c>, with this option or without.
/// </remarks>
public sealed class ConsensusLeaseOption : LeaseOptionBase
{
    /// <summary>How long <c>Acquire</c> retries while the cluster does not answer, and how long <c>Release</c> waits.</summary>
    public TimeSpan? OperationTimeout { get; set; }

    /// <summary>
    /// The maximum time for which the lease of a crashed node stays held. Must not be shorter than the session's time to live.
    /// </summary>
    public TimeSpan? HeartbeatTimeout { get; set; }

    /// <summary>
    /// How long after the start of the host a quorum of the voters may take to answer before an error is logged. Null for 30 s, infinite
    /// for no error. The start does not wait for it.
    /// </summary>
    public TimeSpan? QuorumTimeout { get; set; }

    /// <inheritdoc/>
    public override string ConfigPath => "akka.coordination.lease.consensus";

    /// <inheritdoc/>
    public override Type Class => typeof(ConsensusLease);

    /// <summary>Adds the lease's configuration. Called by <c>WithConsensusLease</c>.</summary>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null)
    {
        // It adds the lease's defaults.
        _ = HostSetup.Of(builder);
        builder.AddHocon(ToHocon(), HoconAddMode.Prepend);
    }

    private Config ToHocon() => new Hocon(ConfigPath)
        .Add("lease-class", $"{Class.FullName}, {Class.Assembly.GetName().Name}")
        .Add("lease-operation-timeout", OperationTimeout)
        .Add("heartbeat-timeout", HeartbeatTimeout)
        .ToConfig();
}
