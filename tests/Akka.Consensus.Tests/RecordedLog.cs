using Akka.Actor;
using Akka.Event;

namespace Akka.Consensus.Tests;

/// <summary>Keeps what ActorSystems log, or what a class writes to it directly.</summary>
internal sealed class RecordedLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    /// <summary>Records what a system logs from now on.</summary>
    public RecordedLog(ActorSystem system)
        : this() => Events.Listen(system);

    public Recorder<LogEvent> Events { get; } = [];

    /// <summary>Each line behind its level.</summary>
    public IEnumerable<string> All => Events.Select(e => $"{e.LogLevel().StringFor()} {e.Message}");

    public IEnumerable<string> Infos => Lines(e => e is Info);

    public IEnumerable<string> Warnings => Lines(e => e is Warning);

    public IEnumerable<string> Errors => Lines(e => e is Error);

    public override bool IsDebugEnabled => true;

    public override bool IsInfoEnabled => true;

    public override bool IsWarningEnabled => true;

    public override bool IsErrorEnabled => true;

    /// <summary>Each enumeration also sees what was logged since the last.</summary>
    public IEnumerable<string> Lines(Func<LogEvent, bool> which) => Events.Where(which).Select(e => $"{e.Message}");

    /// <summary>Waits for the first line of a level that contains a text, and returns it.</summary>
    public async Task<string> FirstAsync<TLevel>(string text)
        where TLevel : LogEvent =>
        $"{(await Events.FirstAsync(e => e is TLevel && $"{e.Message}".Contains(text, StringComparison.Ordinal))).Message}";

    /// <summary>Requires one line for each pattern, in this order, and no other.</summary>
    public void ShouldBe(params string[] patterns) =>
        Xunit.Assert.Collection(All, [.. patterns.Select(pattern => (Action<string>)(line => Xunit.Assert.Matches(pattern, line)))]);

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) => Events.Add(logLevel switch
    {
        LogLevel.ErrorLevel => new Error(cause, "", GetType(), $"{message}"),
        LogLevel.WarningLevel => new Warning(cause, "", GetType(), $"{message}"),
        LogLevel.InfoLevel => new Info(cause, "", GetType(), $"{message}"),
        _ => new Debug(cause, "", GetType(), $"{message}"),
    });
}
