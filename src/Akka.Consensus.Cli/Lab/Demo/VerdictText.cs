namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>Formats the verdict as text or JSON.</summary>
internal static class VerdictText
{
    public static void Print(LineWriter output, Verdict verdict)
    {
        output.Line();
        TextTable.Write(output,
        [
            ["FIGURE", "VALUE", "EXPECTED", ""],
            .. verdict.Figures.Select(f => new[] { f.Name, $"{f.Value}", f.Expected, f.Right ? "ok" : "WRONG" }),
        ]);
        output.Line(verdict.Right ? "verdict: every figure is right" : "verdict: NOT right, see the figures marked WRONG");
    }

    public static DemoJson ToJson(Verdict verdict, TimeSpan duration, string? files) => new(
        verdict.Right,
        duration.TotalSeconds,
        [.. verdict.Figures.Select(f => new FigureJson(f.Name, f.Value, f.Expected, f.Right))],
        files);
}
