using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Reflection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// Notices when code on a simulation's thread starts a real timer, or queues work to the thread pool. The runtime raises these events on
/// the thread that causes them, so nothing depends on when that work runs.
/// </summary>
internal sealed class EscapeListener : EventListener
{
    private const string Source = "System.Diagnostics.Eventing.FrameworkEventSource";
    private const EventKeywords ThreadTransfer = (EventKeywords)0x10;
    private const string Queued = "ThreadPoolEnqueueWork";
    private const int MostProbes = 100;

    // Frames that say nothing about the cause.
    private static readonly string[] Machinery =
    [
        "at Akka.Consensus.TestKit.", "at Akka.Consensus.Simulation.", "at System.Diagnostics.", "at System.Runtime.",
        "at System.Threading.ExecutionContext.", "at System.Threading.ThreadPool",
    ];

    // The events slow the whole process down a little, so they are on only while a simulation runs.
    private static readonly Lock Gate = new();
    private static EscapeListener? _shared;
    private static int _users;

    [ThreadStatic]
    private static Action<string>? _report;

    /// <summary>Runs an action, and reports each escape of this thread meanwhile.</summary>
    public static void Watch(Action<string> report, Action action)
    {
        lock (Gate)
            (_shared, _users) = (_shared ?? new EscapeListener(), _users + 1);
        try
        {
            WaitForThePool();
            _report = report;
            action();
        }
        finally
        {
            _report = null;
            lock (Gate)
            {
                if (--_users == 0)
                    Interlocked.Exchange(ref _shared, null)?.Dispose();
            }
        }
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Source)
            EnableEvents(eventSource, EventLevel.Verbose, ThreadTransfer);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (_report is not { } report || eventData.EventName is not (Queued or "ThreadTransferSend"))
            return;

        // Libraries start timers for their housekeeping in a type's initializer. Only the first test of a process would see that.
        if (eventData.EventName != Queued && IsInTypeInitializer())
            return;
        report(eventData.EventName == Queued
            ? "work was queued to the thread pool, by Task.Run for example, or for an await without a context. The TestKit's manual lists "
                + $"the causes{Where()}"
            : $"a real timer was started: give Task.Delay, timers and timeouts the process's Time{Where()}");
    }

    /// <summary>The pool learns that somebody listens only when one of its threads looks for work.</summary>
    private static void WaitForThePool()
    {
        var isHeard = false;
        _report = _ => isHeard = true;
        for (var probes = 0; probes < MostProbes && !isHeard; probes++)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static _ => { }, state: null);
            if (!isHeard)
                Thread.Sleep(probes);
        }
    }

    private static bool IsInTypeInitializer() =>
        Array.Exists(new StackTrace().GetFrames(), frame => frame.GetMethod() is ConstructorInfo { IsStatic: true });

    private static string Where() => string.Concat(new StackTrace(fNeedFileInfo: true).ToString().Split('\n')
        .Where(line => line.Length > 0 && !Array.Exists(Machinery, name => line.Contains(name, StringComparison.Ordinal)))
        .Select(line => $"\n{line.TrimEnd()}"));
}
