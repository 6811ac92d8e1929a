namespace Akka.Consensus.Cli;

/// <summary>Prints rows in columns.</summary>
internal static class TextTable
{
    public static void Write(LineWriter output, IReadOnlyList<string[]> rows) => output.Lines(Columns.Lines(rows));
}
