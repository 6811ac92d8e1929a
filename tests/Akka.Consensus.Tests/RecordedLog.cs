using System.Collections.Concurrent;
using Akka.Event;

namespace Akka.Consensus.Tests;

/// <summary>A log that keeps its lines, each behind its level.</summary>
internal sealed class RecordedLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    public ConcurrentQueue<string> All { get; } = [];

    public override bool IsDebugEnabled => true;

    public override bool IsInfoEnabled => true;

    public override bool IsWarningEnabled => true;

    public override bool IsErrorEnabled => true;

    /// <summary>Requires one line for each pattern, in this order, and no other.</summary>
    public void ShouldBe(params string[] patterns) =>
        Xunit.Assert.Collection(All, [.. patterns.Select(pattern => (Action<string>)(line => Xunit.Assert.Matches(pattern, line)))]);

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
        All.Enqueue($"{logLevel.StringFor()} {message}");
}
