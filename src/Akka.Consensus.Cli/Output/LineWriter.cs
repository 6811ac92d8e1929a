using Akka.Consensus.Security;

namespace Akka.Consensus.Cli;

/// <summary>
/// Writes lines for people. They may contain text from applications, other nodes or the command line, so all text goes through
/// <see cref="Printable"/>. Nothing else in this program may write to the console.
/// </summary>
internal sealed class LineWriter(TextWriter to)
{
    /// <summary>A writer that discards everything.</summary>
    public static LineWriter None { get; } = new(TextWriter.Null);

    public void Line(string text = "") => to.WriteLine(Printable.Text(text));

    public void Lines(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            Line(line);
    }
}
