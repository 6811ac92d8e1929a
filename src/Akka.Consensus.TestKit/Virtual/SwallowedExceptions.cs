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

    private readonly List<(Throw Thrown, Life? Life)> _thrown = [];

    static SwallowedExceptions() => TaskScheduler.UnobservedTaskException += (_, unobserved) =>
    {
        foreach (var exception in unobserved.Exception.InnerExceptions)
        {
            if (All.TryGetValue(exception, out var thrown))
                thrown.IsUnobserved = true;
        }
    };

    /// <summary>The exceptions that a task of the application may hold. Call this at the end of the run. They do not refer to it.</summary>
    public List<Throw> Suspects()
    {
        // Code may await other things first, and a fault may hold those up.
        var grace = (run.Timeline.IsUneventful ? 5 : 30) * Simulation.Schedule.Second;
        foreach (var (thrown, life) in _thrown)
            thrown.IsOverdue =
                run.Now - thrown.At >= grace && life is { IsOver: false, Process.IsPaused: false } && life != run.Test;
        return [.. _thrown.Select(entry => entry.Thrown).Where(thrown => thrown.IsOfApplication)];
    }

    /// <summary>Simulated code is throwing an exception.</summary>
    public void Record(Exception exception)
    {
        var thrown = new Throw(exception, run.Current?.Process.Name ?? "resource", run.Now);
        if (exception is OperationCanceledException || !All.TryAdd(exception, thrown))
            return;
        _thrown.Add((thrown, run.Current));

        // Supervisors, workers and callbacks catch it. If it does leave its process, that is the better report.
        if (run.Current != run.Test && IsAssertion(exception))
        {
            run.Timeline.Add(thrown.Who, "fails an assertion", isNotable: true);
            run.World.Schedule.After(SimulationRun.TimeToUnwind - 1, () => run.Fail(new Failure("an assertion failed", exception)));
        }
    }

    /// <summary>The kit refers to no test framework. NUnit, MSTest, TUnit and Shouldly have "Assert" in the name.</summary>
    private static bool IsAssertion(Exception exception) =>
        exception.GetType() is var type && (type.Namespace == "Xunit.Sdk" || type.Name.Contains("Assert", StringComparison.Ordinal));

    internal sealed record Throw(Exception Exception, string Who, long At)
    {
        /// <summary>Whether its process has had ample time to await it.</summary>
        public bool IsOverdue { get; set; }

        /// <summary>Whether a task that holds it was collected, and nobody had looked at it.</summary>
        public bool IsUnobserved { get; set; }

        /// <summary>False for a call of the library whose result was discarded, such as an acquire that only fills a queue.</summary>
        public bool IsOfApplication => Array.Exists(new StackTrace(Exception).GetFrames(),
            frame => frame.GetMethod() is { } method && !Libraries.Contains(method.Module.Assembly));
    }
}
