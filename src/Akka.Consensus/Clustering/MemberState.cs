using Akka.Actor;

namespace Akka.Consensus.Clustering;

/// <summary>What health checks and the shutdown need to know about this member of the Akka cluster. Thread-safe.</summary>
internal sealed class MemberState : IExtension
{
    /// <summary>Why this member was downed; null if it was not, or if the reason is unknown.</summary>
    public string? DownReason { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Describes a second Akka cluster that competes for the leases; null if none is known.</summary>
    public string? SecondCluster { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether no other member is up, so that nothing can be handed over.</summary>
    public bool IsLast { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the log alone leads this process into a cluster, so that its join cannot depend on its readiness.</summary>
    public bool JoinsThroughLog { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public static MemberState Of(ActorSystem system) => SystemExtension<MemberState>.Of(system, _ => new());
}
