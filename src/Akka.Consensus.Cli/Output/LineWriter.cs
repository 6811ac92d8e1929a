using System.Text;
using Akka.Consensus.Security;

namespace Akka.Consensus.Cli;

/// <summary>
/// Writes lines for people. They may contain text from applications, other nodes or the command line, so all text goes through
/// <see cref="Printable"/>. Nothing else in this program may write to the console.
/// </summary>
internal sealed class LineWriter(TextWriter to)
{
    public const int BlockLength = 16 * 1024;

    /// <summary>A writer that discards everything.</summary>
    public static LineWriter None { get; } = new(TextWriter.Null);

    public void Line(string text = "") => to.WriteLine(Printable.Text(text));

    /// <summary>Writes many lines with few system calls. A line may wait for later ones, so the sequence must not block.</summary>
    public void Lines(IEnumerable<string> lines)
    {
        var block = new StringBuilder();
        foreach (var line in lines)
        {
            block.Append(Printable.Text(line)).Append(to.NewLine);
            if (block.Length < BlockLength)
                continue;
            to.Write(block.ToString());
            block.Clear();
        }

        to.Write(block.ToString());
    }
}
