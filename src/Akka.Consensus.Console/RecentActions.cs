using System.Diagnostics;

namespace Akka.Consensus.WebConsole;

/// <summary>Runs an action once, however often a browser sends its form. A repeat gets the first result. Thread-safe.</summary>
internal sealed class RecentActions
{
    private const int MaxActions = 256;

    // Longer than a double click. After that, a result such as "can be stopped safely" may no longer hold.
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(30);

    private readonly List<(string Form, long At, Task<string> Result)> _actions = [];

    public Task<string> RunAsync(string form, Func<Task<string>> run)
    {
        lock (_actions)
        {
            _actions.RemoveAll(a => a.Result.IsFaulted || (a.Result.IsCompleted && Stopwatch.GetElapsedTime(a.At) > Retention));
            if (_actions.Find(a => a.Form == form).Result is { } earlier)
                return earlier;
            if (_actions.Count == MaxActions)
                _actions.RemoveAt(0);
            _actions.Add((form, Stopwatch.GetTimestamp(), Task.Run(run)));
            return _actions[^1].Result;
        }
    }
}
