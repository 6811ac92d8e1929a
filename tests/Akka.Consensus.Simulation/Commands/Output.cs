using System.Diagnostics;
using System.Globalization;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>Exit codes of the commands.</summary>
internal static class ExitCodes
{
    public const int Fine = 0;
    public const int Wrong = 1;
    public const int WrongUsage = 64;
    public const int Interrupted = 130;
}

/// <summary>What the reports have in common.</summary>
internal static class Output
{
    /// <summary>Writes a line, formatted with the invariant culture.</summary>
    public static void Line(this TextWriter output, FormattableString line) =>
        output.WriteLine(line.ToString(CultureInfo.InvariantCulture));
}

/// <summary>
/// Reports progress every few seconds. It writes to the error stream, so that the report itself is the same in every run.
/// </summary>
internal sealed class Progress
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private TimeSpan _said;

    public TimeSpan Elapsed => _watch.Elapsed;

    public void Say(Func<FormattableString> line)
    {
        if (_watch.Elapsed - _said < Interval)
            return;
        _said = _watch.Elapsed;
        Console.Error.Line(line());
    }
}
