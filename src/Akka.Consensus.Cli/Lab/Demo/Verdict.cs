namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>The parameters of a run that the judge needs.</summary>
/// <param name="Duration">How long the workers worked.</param>
/// <param name="Workers">The number of workers.</param>
/// <param name="Kills">How often the leader was to be killed.</param>
/// <param name="KillsDone">How often it was killed.</param>
/// <param name="GapLimit">The maximum time without a grant.</param>
internal sealed record DemoPlan(TimeSpan Duration, int Workers, int Kills, int KillsDone, TimeSpan GapLimit);

/// <summary>One number of the verdict, its expected value, and whether it is right.</summary>
internal sealed record Figure(string Name, long Value, string Expected, bool Right);

/// <summary>The result of a run in numbers.</summary>
internal sealed record Verdict(IReadOnlyList<Figure> Figures)
{
    public bool Right => Figures.All(figure => figure.Right);
}
