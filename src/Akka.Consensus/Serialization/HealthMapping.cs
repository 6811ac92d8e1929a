using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;

namespace Akka.Consensus.Serialization;

/// <summary>Maps what nodes say about health to protobuf and back.</summary>
internal static class HealthMapping
{
    public static Proto.HealthReport? ToProto(HealthReport? report) => report is null ? null : new Proto.HealthReport
    {
        Applied = report.Applied.Value,
        IsHalted = report.IsHalted,
        Release = report.Release,
        Zone = report.Zone,
        MayBootstrap = report.MayBootstrap,
        Verdicts = { report.Verdicts.Select(v => new Proto.HealthVerdict { Member = v.Member.Value, Health = (int)v.Health }) },
    };

    public static HealthReport? FromProto(Proto.HealthReport? report) => report is null ? null : new HealthReport(
        new LogIndex(report.Applied), report.IsHalted,
        [.. report.Verdicts.Select(v => new HealthVerdict(new NodeId(v.Member), FromProto(v.Health)))])
    {
        Release = report.Release,
        Zone = report.Zone,
        MayBootstrap = report.MayBootstrap,
    };

    /// <summary>A later release may know further values. A heartbeat must not be refused for that.</summary>
    public static MemberHealth FromProto(int health) => Enum.IsDefined((MemberHealth)health) ? (MemberHealth)health : MemberHealth.Unknown;
}
