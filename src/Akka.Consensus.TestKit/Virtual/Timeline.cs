using System.Globalization;
using System.Text;
using Akka.Consensus.Simulation;
using Akka.Event;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>What has happened in a run, in the terms of the application.</summary>
internal sealed class Timeline(Schedule? schedule)
{
    // In a long timeline, ordinary lines are shown only around a notable one, and at the end.
    private const int Before = 3;
    private const int After = 2;
    private const int AtTheEnd = 12;
    private const int MostShown = 50;

    private readonly List<(long At, string Who, string What, bool IsNotable)> _lines = [];
    private readonly List<(long At, string Who, string What)> _compared = [];

    /// <summary>The time of the next line.</summary>
    public long Now { get => schedule?.Now + Skipped ?? field; private set; }

    /// <inheritdoc cref="IdleTime.Skipped"/>
    public long Skipped { get; set; }

    /// <summary>Whether there was no fault and no warning.</summary>
    public bool IsUneventful => !_lines.Exists(line => line.IsNotable);

    public static string Seconds(long microseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{microseconds / (double)Schedule.Second:0.0##} s");

    /// <summary>Stops the time, and lets go of the run.</summary>
    public void End() => (Now, schedule) = (Now, null);

    public void Add(string who, string what, bool isNotable = false)
    {
        _lines.Add((Now, who, what, isNotable));
        _compared.Add((Now, who, what));
    }

    /// <summary>The first line in which another run differs, from both runs; null if they are equal.</summary>
    public string? FindDifference(Timeline second)
    {
        var end = (At: Now, Who: "test", What: "ends");
        foreach (var (one, other) in _compared.Append(end).Zip(second._compared.Append(end with { At = second.Now })))
        {
            if (one.At != other.At || one.What != other.What)
                return $"  first:  {Text(one)}\n  second: {Text(other)}";
        }

        return null;

        static string Text((long At, string Who, string What) line) =>
            string.Create(CultureInfo.InvariantCulture, $"{line.At / (double)Schedule.Second:0.000000} s  {line.Who}  {line.What}");
    }

    /// <summary>Adds a line whose text may differ between equal runs, because the application has put a generated id into it.</summary>
    public void Quote(string who, string what, bool isNotable = false) => _lines.Add((Now, who, what, isNotable));

    /// <summary>A log whose warnings and errors are lines of this timeline.</summary>
    public ILoggingAdapter LogOf(string who) => new Log(this, who);

    /// <summary>Adds a warning or an error.</summary>
    public void Logged(string who, object message, Exception? cause) =>
        Quote(who, $"logs: {message}{(cause is null ? "" : $" ({cause.GetType().Name}: {cause.Message})")}", isNotable: true);

    public override string ToString()
    {
        var shown = Enumerable.Range(0, _lines.Count).Where(IsShown).TakeLast(MostShown).ToList();
        var (text, next, width) = (new StringBuilder(), 0, _lines.Select(line => line.Who.Length).Append(0).Max());
        foreach (var index in shown)
        {
            if (index > next)
                text.Append(CultureInfo.InvariantCulture, $"{"",12}  ({index - next} more)\n");
            var (at, who, what, isNotable) = _lines[index];
            text.Append(CultureInfo.InvariantCulture, $"{at / (double)Schedule.Second,10:0.000} s {(isNotable ? '!' : ' ')} ")
                .Append(who.PadRight(width + 2)).Append(what.ReplaceLineEndings(" ")).Append('\n');
            next = index + 1;
        }

        return text.ToString();
    }

    private bool IsShown(int index) => _lines.Count <= MostShown || index >= _lines.Count - AtTheEnd
        || Enumerable.Range(index - After, After + 1 + Before).Any(near => near >= 0 && _lines[near].IsNotable);

    private sealed class Log(Timeline timeline, string who) : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            timeline.Logged(who, message, cause);
    }
}
