using Akka.Consensus.Core.Support;
using Akka.Consensus.Security;

namespace Akka.Consensus.Partitions;

/// <summary>What degrades the health of a process's workers. Thread-safe.</summary>
internal sealed class WorkerProblems(ClientRuntime runtime)
{
    private const int MaxShown = 3;
    private const int MaxLength = 700;

    private readonly Lock _gate = new();
    private readonly Dictionary<object, Problem> _problems = [];

    /// <summary>The first problems, and the number of the others; null if there is none.</summary>
    public string? Text
    {
        get
        {
            var now = runtime.Now;
            List<Problem> present;
            lock (_gate)
                present = [.. _problems.Values.Where(one => one.From <= now && now < one.Until)];
            List<string> texts = [.. present.Where(one => one.Applies?.Invoke() ?? true).Select(one => one.Text)];
            var shown = string.Join(' ', texts.Order(StringComparer.Ordinal).Take(MaxShown));
            var others = texts.Count > MaxShown ? $" Further problems of workers: {texts.Count - MaxShown}." : "";
            return texts.Count == 0 ? null : shown + others;
        }
    }

    /// <summary>Those of a process; null for an application's substitute for its locks.</summary>
    public static WorkerProblems? Of(IReplicatedLocks locks) => locks is ReplicatedLocks own ? ProcessWorkers.Of(own).Problems : null;

    /// <summary>Reports a problem until it is cleared. A further report with the same key replaces its text.</summary>
    /// <param name="key">Identifies the problem by equality, such as the name of a lock.</param>
    /// <param name="text">Complete sentences that name the worker. A health endpoint may be public, so they contain no data.</param>
    /// <param name="after">How long after its first report the problem begins to count.</param>
    /// <param name="lifetime">When it ends by itself, unless an earlier report lasts longer; null for never.</param>
    /// <param name="applies">A further condition, which each reader evaluates; null for none.</param>
    public void Report(object key, string text, TimeSpan after = default, TimeSpan? lifetime = null, Func<bool>? applies = null)
    {
        var (now, shown) = (runtime.Now, PlainText.Shorten(Printable.Text(text), MaxLength));
        var problem = new Problem(shown, now + after, now + lifetime ?? TimeSpan.MaxValue, applies);
        lock (_gate)
        {
            _problems[key] = _problems.TryGetValue(key, out var earlier) && now < earlier.Until
                ? problem with { From = earlier.From, Until = earlier.Until > problem.Until ? earlier.Until : problem.Until }
                : problem;
        }
    }

    public void Clear(object key)
    {
        lock (_gate)
            _problems.Remove(key);
    }

    private readonly record struct Problem(string Text, TimeSpan From, TimeSpan Until, Func<bool>? Applies);
}
