using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Finds the exceptions of a run that would reach nobody: failed assertions, and those of tasks that are never awaited.</summary>
internal sealed class SwallowedExceptions(SimulationRun run)
{
    private static readonly ConditionalWeakTable<Exception, Throw> All = [];

    private static readonly Assembly[] Libraries =
    [
        typeof(Task).Assembly, typeof(Actor.ActorSystem).Assembly, typeof(LockHandle).Assembly, typeof(Life).Assembly,
        typeof(Replication.IReplicatedMap).Assembly,
    ];

    private readonly List<Throw> _thrown = [];

    static SwallowedExceptions() => TaskScheduler.UnobservedTaskException += (_, unobserved) =>
    {
        foreach (var exception in unobserved.Exception.InnerExceptions)
        {
            if (All.TryGetValue(exception, out var thrown))
                thrown.IsUnobserved = true;
        }
    };

    /// <summary>Whether <see cref="Report"/> needs a <see cref="Collect"/> first.</summary>
    public bool AreSuspected => _thrown.Exists(thrown => thrown.IsOfApplication);

    /// <summary>
    /// .NET reports a failed task when it is collected. The run is still reachable then, with all that its processes wait for, so a task
    /// that could be awaited later is not reported.
    /// </summary>
    public static void Collect()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
    }

    /// <summary>Simulated code is throwing an exception.</summary>
    public void Record(Exception exception)
    {
        var thrown = new Throw(exception, run.Current, run.Now);
        if (exception is OperationCanceledException || !All.TryAdd(exception, thrown))
            return;
        _thrown.Add(thrown);

        // Supervisors, workers and callbacks catch it. If it does leave its process, that is the better report.
        if (thrown.Life != run.Test && IsAssertion(exception))
        {
            run.Timeline.Add(thrown.Who, "fails an assertion", isNotable: true);
            run.World.Schedule.After(SimulationRun.TimeToUnwind - 1, () => run.Fail(new Failure("an assertion failed", exception)));
        }
    }

    /// <summary>Fails the run for the first exception that no code can observe any more.</summary>
    public void Report()
    {
        if (_thrown.Find(thrown => thrown.IsUnobserved && thrown.IsOfApplication) is not { Exception: var exception } first)
            return;
        var name = exception.GetType().Name;
        run.Timeline.Add(first.Who, $"threw {name} at {Timeline.Seconds(first.At)}, in a task that nobody awaits", isNotable: true);
        run.Fail(new Failure($"a task that nobody awaits threw {name}", exception));
    }

    /// <summary>The kit refers to no test framework. NUnit, MSTest, TUnit and Shouldly have "Assert" in the name.</summary>
    private static bool IsAssertion(Exception exception) =>
        exception.GetType() is var type && (type.Namespace == "Xunit.Sdk" || type.Name.Contains("Assert", StringComparison.Ordinal));

    private sealed record Throw(Exception Exception, Life? Life, long At)
    {
        public string Who => Life?.Process.Name ?? "resource";

        public bool IsUnobserved { get; set; }

        /// <summary>False for a call of the library whose result was discarded, such as an acquire that only fills a queue.</summary>
        public bool IsOfApplication => Array.Exists(new StackTrace(Exception).GetFrames(),
            frame => frame.GetMethod() is { } method && !Libraries.Contains(method.Module.Assembly));
    }
}
