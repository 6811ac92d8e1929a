using Akka.Consensus.Core.Client;
using Akka.Consensus.Partitions;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Hosting;

/// <summary>The log events of workers.</summary>
internal static partial class WorkerLog
{
    [LoggerMessage(1, LogLevel.Error, "The worker for '{Name}' failed, and will request the lock again.", EventName = "WorkerFailed")]
    public static partial void Failed(ILogger log, string name, Exception failure);

    [LoggerMessage(2, LogLevel.Warning, "The worker for '{Name}' did not stop within the host's shutdown timeout. "
        + "If it keeps running, its lock passes on when the session expires. Stop sooner, or raise HostOptions.ShutdownTimeout.",
        EventName = "WorkerLate")]
    public static partial void Late(ILogger log, string name);

    [LoggerMessage(3, LogLevel.Information, "The worker for '{Name}' has started, with token {Token}.", EventName = "WorkerStarted")]
    public static partial void Started(ILogger log, string name, long token);

    [LoggerMessage(4, LogLevel.Information, "The worker for '{Name}' has stopped.", EventName = "WorkerStopped")]
    public static partial void Stopped(ILogger log, string name);

    [LoggerMessage(5, LogLevel.Warning, "The worker for '{Name}' has stopped, because its lock was lost ({Reason}).",
        EventName = "WorkerLostLock")]
    public static partial void Lost(ILogger log, string name, LossReason reason);

    public static PartitionLogWriter WriterFor(ILogger log) => (ofAkka, failure, text) =>
    {
        var level = ofAkka switch
        {
            Event.LogLevel.ErrorLevel => LogLevel.Error,
            Event.LogLevel.WarningLevel => LogLevel.Warning,
            Event.LogLevel.InfoLevel => LogLevel.Information,
            _ => LogLevel.Debug,
        };
        OfPartitions(log, level, text, failure);
    };

    [LoggerMessage(EventId = 6, Message = "{Text}", EventName = "Partitions")]
    private static partial void OfPartitions(ILogger log, LogLevel level, string text, Exception? failure);
}
