namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>One cell of the table.</summary>
/// <param name="Property">Its row.</param>
/// <param name="Strategy">Its column.</param>
/// <param name="Measured">The verdict of the measurement; null if there was none.</param>
/// <param name="Figures">The figures behind it.</param>
/// <param name="Reason">Why it differs from Barrett's table; null if it agrees, or if the table says nothing.</param>
internal sealed record Cell(Property Property, Strategy Strategy, string? Measured, string Figures, string? Reason)
{
    /// <summary>What Barrett's table says; null if it says nothing.</summary>
    public string? Slide => Strategy.BarrettSays(Property);

    /// <summary>Whether both say the same; null if one of them says nothing.</summary>
    public bool? Agrees => Measured is null or Verdicts.Alone || Slide is null ? null : Measured == Slide;
}
