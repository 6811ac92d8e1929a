using Akka.Actor;
using Akka.Consensus.Security;
using Akka.Event;

namespace Akka.Consensus;

/// <summary>
/// Logging for this project. The values in a message pass through <see cref="Printable"/>, so that no name can forge a log line.
/// </summary>
/// <remarks>
/// Akka's own extension methods have the same names. The compiler prefers these, because their namespace encloses all namespaces of the
/// project. Akka's are banned, so that none is called by mistake.
/// </remarks>
internal static class PrintableLogging
{
    /// <summary>The log of code outside an actor. Its source is <c>akka.consensus</c>, followed by the topic if there is one.</summary>
    public static ILoggingAdapter ConsensusLog(this ActorSystem system, string? topic = null) => new BusLogging(system.EventStream,
        topic is null ? "akka.consensus" : $"akka.consensus.{topic}", typeof(PrintableLogging), system.Settings.LogFormatter);

    /// <summary>Logs at the level INFO.</summary>
    public static void Info(this ILoggingAdapter log, string format, params object?[] values) =>
        Write(log, LogLevel.InfoLevel, null, format, values);

    /// <summary>Logs at the level WARNING.</summary>
    public static void Warning(this ILoggingAdapter log, string format, params object?[] values) =>
        Write(log, LogLevel.WarningLevel, null, format, values);

    /// <summary>Logs at the level ERROR.</summary>
    public static void Error(this ILoggingAdapter log, string format, params object?[] values) =>
        Write(log, LogLevel.ErrorLevel, null, format, values);

    /// <summary>Logs at the level ERROR, followed by the exception on further lines.</summary>
    public static void Error(this ILoggingAdapter log, Exception? cause, string format, params object?[] values) =>
        Write(log, LogLevel.ErrorLevel, cause, format, values);

    /// <summary>Logs a finished text at any level.</summary>
    public static void At(this ILoggingAdapter log, LogLevel level, Exception? cause, string text) =>
        Write(log, level, cause, "{0}", [text]);

    private static void Write(ILoggingAdapter log, LogLevel level, Exception? cause, string format, object?[] values)
    {
        if (!log.IsEnabled(level))
            return;
#pragma warning disable RS0030 // the one place that may
        LoggingExtensions.Log(log, level, cause, format, [.. values.Select(Shown)]);
#pragma warning restore RS0030
    }

    // Numbers stay numbers, for loggers that store the values separately.
    private static object Shown(object? value) => value is null ? ""
        : value.GetType().IsPrimitive ? value
        : Printable.Text(value.ToString() ?? "");
}
