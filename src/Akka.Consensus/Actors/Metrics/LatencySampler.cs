using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Consensus.Telemetry;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Actors.Metrics;

/// <summary>The last log index that has reached each point in the leader.</summary>
internal readonly record struct LeaderProgress(LogIndex Arrived, LogIndex Sent, LogIndex Written, LogIndex Chosen, LogIndex Applied)
{
    public LogIndex After(LatencyStage stage) => stage switch
    {
        LatencyStage.Queue => Sent,
        LatencyStage.Journal => LogIndex.Max(Written, Chosen),
        LatencyStage.Quorum => Chosen,
        _ => Applied,
    };
}

/// <summary>
/// Follows one command at a time through the leader, and keeps the times of the last ones. So its cost does not grow with the load.
/// Only the proposer calls <see cref="Observe"/>; <see cref="Report"/> is thread-safe.
/// </summary>
internal sealed class LatencySampler(string group, string node)
{
    private const int MaxSamples = 512;

    private static readonly LatencyStage[] Stages = Enum.GetValues<LatencyStage>();
    private static readonly string[] Names = [.. Stages.Select(s => s.ToString().ToLowerInvariant())];

    private readonly Queue<(TimeSpan Took, long WakeUps)>[] _samples = [.. Stages.Select(_ => new Queue<(TimeSpan, long)>())];
    private (LogIndex Index, LatencyStage Stage, TimeSpan Since, long WakeUps)? _followed;
    private LogIndex? _arrived;

    /// <summary>The proposer has made a step.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="progress">Null if the node does not lead.</param>
    public void Observe(TimeSpan now, LeaderProgress? progress)
    {
        if (progress is not { } reached)
        {
            (_followed, _arrived) = (null, null);
            return;
        }

        var wakeUps = WakeUps.Count;
        if (reached.Arrived > _arrived)
            _followed ??= (reached.Arrived, LatencyStage.Queue, now, wakeUps);
        _arrived = reached.Arrived;
        while (_followed is var (index, stage, since, before) && reached.After(stage) >= index)
        {
            Record(stage, now - since, wakeUps - before);
            _followed = stage == LatencyStage.Apply ? null : (index, stage + 1, now, wakeUps);
        }
    }

    public LatencyReport Report()
    {
        lock (_samples)
            return new LatencyReport([.. Stages.Where(s => _samples[(int)s].Count > 0).Select(Summarize)]);
    }

    private StageLatency Summarize(LatencyStage stage)
    {
        var samples = _samples[(int)stage];
        var times = samples.Select(s => s.Took).Order().ToArray();
        return new StageLatency(stage, times[times.Length / 2], times[times.Length * 99 / 100], samples.Average(s => s.WakeUps));
    }

    private void Record(LatencyStage stage, TimeSpan took, long wakeUps)
    {
        NodeInstruments.Stages.Record(took, ConsensusTelemetry.Group(group), new("node", node), new("stage", Names[(int)stage]));
        lock (_samples)
        {
            var samples = _samples[(int)stage];
            if (samples.Count == MaxSamples)
                samples.Dequeue();
            samples.Enqueue((took, wakeUps));
        }
    }
}
