using System.Globalization;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The output of one command: aligned lines of actor and action, with the time whenever it has changed.</summary>
internal sealed class TraceReport
{
    private const int TimeWidth = 7;
    private const int WhoWidth = 7;

    private readonly List<string> _lines = [];
    private TimeSpan _shown;
    private (string Who, string What)? _cause;

    /// <summary>The time on every clock of the trace.</summary>
    public TimeSpan Now { get; set; }

    /// <summary>Whether to show only notes, that is, outcomes without the steps.</summary>
    public bool IsQuiet { get; set; }

    /// <summary>Records the arrival of a hidden message. If it has a visible effect, it is shown as the cause.</summary>
    public void Because(string who, string what) => _cause = (who, what);

    /// <summary>Shows the recorded cause, because it led to something that is shown.</summary>
    public void TellCause()
    {
        if (_cause is { } cause && !IsQuiet)
            Add(cause.Who, cause.What);
        _cause = null;
    }

    /// <summary>Discards the recorded cause after its message has been handled.</summary>
    public void EndCause() => _cause = null;

    /// <summary>An intermediate step: a message, a write or an applied entry.</summary>
    public void Detail(string who, string what)
    {
        if (!IsQuiet)
            Note(who, what);
    }

    /// <summary>An outcome. It is shown in quiet mode too.</summary>
    public void Note(string who, string what)
    {
        TellCause();
        Add(who, what);
    }

    /// <summary>A table row, which has its own columns.</summary>
    public void Row(string row) => _lines.Add(row.TrimEnd());

    /// <summary>Returns the lines and clears them.</summary>
    public IReadOnlyList<string> Take()
    {
        var taken = _lines.ToList();
        _lines.Clear();
        return taken;
    }

    private void Add(string who, string what)
    {
        var time = Now == _shown ? "" : Seconds(Now);
        _shown = Now;
        _lines.Add(time.PadRight(TimeWidth) + who.PadRight(WhoWidth) + what);
    }

    /// <summary>Formats a time as traces show it.</summary>
    public static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.00's'", CultureInfo.InvariantCulture);
}
