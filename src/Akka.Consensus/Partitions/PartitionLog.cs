using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Security;
using Akka.Event;

namespace Akka.Consensus.Partitions;

/// <summary>Writes an entry to the log of the host, or of the ActorSystem.</summary>
internal delegate void PartitionLogWriter(LogLevel level, Exception? failure, string text);

/// <summary>Logs what a partitioned worker does, in a number of lines that does not grow with the partitions.</summary>
internal sealed class PartitionLog(PartitionLocks locks, PartitionLogWriter write)
{
    private readonly LogLimit _limit = new() { Clock = () => locks.Client.Runtime.Now };
    private readonly string _name = Printable.Text(locks.Name);
    private int? _share;
    private int? _otherCount;

    public void Failed(int partition, Exception failure) =>
        Write(_limit.TryPass("failure", $"{partition}") ? LogLevel.ErrorLevel : LogLevel.DebugLevel, failure,
            $"The worker for partition {partition} of '{_name}' failed. It is restarted while this replica owns the partition.");

    public void Late(int partition) =>
        Write(_limit.TryPass("late worker", $"{partition}") ? LogLevel.WarningLevel : LogLevel.DebugLevel, null,
            $"The worker for partition {partition} of '{_name}' still runs {Durations.Text(PartitionWorker.Patience)} after its "
            + "cancellation. Pass the CancellationToken to every call. The partition moves when the worker ends or loses its lock.");

    public void OverLimit(Exception refusal)
    {
        if (_limit.TryPass("limit", out _))
            Write(LogLevel.WarningLevel, null, $"This replica cannot take its share of '{_name}'. {refusal.Message}");
    }

    /// <summary>Logs how the plan differs from that of the last call. Only the runner's loop may call this.</summary>
    public void Changes(PartitionPlan plan)
    {
        if (plan.Announcement.OtherCount is { } other && other != _otherCount)
        {
            Write(LogLevel.WarningLevel, null, $"This replica has {locks.Count} partitions for '{_name}', but others have {other}. "
                + "It runs none until they have all stopped. That is expected during a rollout that changes the number.");
        }

        _otherCount = plan.Announcement.OtherCount;
        if (plan.Running != plan.Share || plan.Running == _share)
            return;
        _share = plan.Running;
        Write(LogLevel.InfoLevel, null, $"This replica runs {plan.Running} of the {locks.Count} partitions of '{_name}'.");
    }

    private void Write(LogLevel level, Exception? failure, string text)
    {
        try
        {
            write(level, failure, text);
        }
        catch (Exception)
        {
            // A logger that throws must not end the runner's loop, which alone stops the workers and releases their locks.
        }
    }
}
