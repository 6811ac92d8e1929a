using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Reflection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// Notices when simulated code queues work to the thread pool, starts a real timer or opens a connection. The runtime raises these events
/// on the thread that causes them, so nothing depends on when that work runs.
/// </summary>
internal sealed class RuntimeEvents : EventListener
{
    private const string Source = "System.Diagnostics.Eventing.FrameworkEventSource";
    private const EventKeywords ThreadTransfer = (EventKeywords)0x10;
    private const int MostProbes = 300;

    // Frames that say nothing about the cause.
    private static readonly string[] Machinery =
    [
        "at Akka.Consensus.TestKit.", "at Akka.Consensus.Simulation.", "at System.Diagnostics.", "at System.Runtime.",
        "at System.Threading.ExecutionContext.", "at System.Threading.ThreadPool",
    ];

    // The events slow the whole process down a little, so they are on only while a simulation runs.
    private static readonly Lock Gate = new();
    private static RuntimeEvents? _shared;
    private static int _users;

    [ThreadStatic]
    private static bool _hasQueued;

    /// <summary>Runs an action while the events are on.</summary>
    public static void Watch(Action action)
    {
        lock (Gate)
            (_shared, _users) = (_shared ?? new RuntimeEvents(), _users + 1);
        try
        {
            WaitForThePool();
            action();
        }
        finally
        {
            lock (Gate)
            {
                if (--_users == 0)
                    Interlocked.Exchange(ref _shared, null)?.Dispose();
            }
        }
    }

    /// <summary>The caller's stack, for a message.</summary>
    public static string Where() => string.Concat(new StackTrace(fNeedFileInfo: true).ToString().Split('\n')
        .Where(line => line.Length > 0 && !Array.Exists(Machinery, name => line.Contains(name, StringComparison.Ordinal)))
        .Select(line => $"\n{line.TrimEnd()}"));

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Source)
            EnableEvents(eventSource, EventLevel.Verbose, ThreadTransfer);
        else if (eventSource.Name == "System.Net.Sockets")
            EnableEvents(eventSource, EventLevel.Informational);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        switch (eventData.EventName)
        {
            case "ThreadPoolEnqueueWork" when eventData.Payload is [long item]:
                Queuing(item);
                break;
            case "ThreadTransferSend" when SimulationThread.Current is { } thread && eventData.Payload is [long timer, ..]:
                StartingTimer(thread, timer);
                break;
            case "ConnectStart" or "AcceptStart" when SimulationThread.Current is { } thread && Callers().Any(IsAsynchronousSocket):
                thread.Escape($"a socket was used: put real I/O behind a SimulatedResource{Where()}");
                break;
        }
    }

    private static void Queuing(long item)
    {
        _hasQueued = true;
        if (SimulationThread.Current is { Pool: { } pool })
            pool.Queuing(item);
        else
            SimulationThread.Current?.Escape($"this TestKit cannot control the thread pool of .NET {Environment.Version}{Where()}");
    }

    private static void StartingTimer(SimulationThread thread, long timer)
    {
        // Libraries start timers for their housekeeping in a type's initializer. Only the first test of a process would see that.
        var callers = Callers();
        if (callers.Exists(caller => caller is ConstructorInfo { IsStatic: true }))
            return;
        var starter = callers.Find(caller => caller.Module != typeof(Timer).Module && caller.Module != typeof(RuntimeEvents).Module);
        if (starter?.Module == typeof(Actor.ActorSystem).Module && thread.Timeouts is { } timeouts)
            timeouts.Starting(timer);
        else
            thread.Escape($"a real timer was started: pass the process's Time, or a CancellationTokenSource's token that uses it{Where()}");
    }

    /// <summary>The pool learns that somebody listens only when one of its threads looks for work.</summary>
    private static void WaitForThePool()
    {
        for (var probes = 0; probes < MostProbes && !_hasQueued; probes++)
        {
            Thread.Sleep(probes);
            ThreadPool.UnsafeQueueUserWorkItem(static _ => { }, state: null);
        }

        if (!_hasQueued)
            throw new NotReplayableException("the thread pool is exhausted, or EventSourceSupport is off in the test project");
    }

    private static List<MethodBase> Callers() => [.. new StackTrace().GetFrames().Select(frame => frame.GetMethod()).OfType<MethodBase>()];

    private static bool IsAsynchronousSocket(MethodBase method) =>
        method.DeclaringType == typeof(System.Net.Sockets.Socket) && method.Name.EndsWith("Async", StringComparison.Ordinal);
}
