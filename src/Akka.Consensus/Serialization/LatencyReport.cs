namespace Akka.Consensus.Serialization;

/// <summary>A stage of a command's way through the leader.</summary>
internal enum LatencyStage
{
    /// <summary>From its arrival at the proposer until its batch is sent.</summary>
    Queue,

    /// <summary>From then until it is on the leader's disk, or chosen if that is earlier.</summary>
    Journal,

    /// <summary>From then until it is chosen.</summary>
    Quorum,

    /// <summary>From then until it is applied and its answer is on the way.</summary>
    Apply,
}

/// <summary>How long a stage took, and how many threads of the process were woken up meanwhile, on average.</summary>
internal readonly record struct StageLatency(LatencyStage Stage, TimeSpan P50, TimeSpan P99, double WakeUps);

/// <summary>Asks the gateway of a voter for its <see cref="LatencyReport"/>.</summary>
internal sealed record GetLatencyReport;

/// <summary>The stages of the last commands that a voter has sampled as the leader; empty if it has never led.</summary>
internal sealed record LatencyReport(IReadOnlyList<StageLatency> Stages)
{
    public static LatencyReport FromProto(Proto.LatencyReport proto) => new([.. proto.Stages.Select(s =>
        new StageLatency((LatencyStage)s.Stage, new TimeSpan(s.P50Ticks), new TimeSpan(s.P99Ticks), s.WakeUpsPerThousand / 1000.0))]);

    public Proto.LatencyReport ToProto() => new()
    {
        Stages =
        {
            Stages.Select(s => new Proto.StageLatency
            {
                Stage = (int)s.Stage, P50Ticks = s.P50.Ticks, P99Ticks = s.P99.Ticks, WakeUpsPerThousand = (long)(1000 * s.WakeUps),
            }),
        },
    };
}
