namespace Akka.Consensus.Simulation.Kit;

/// <summary>The rules that are checked in a run, by name.</summary>
internal sealed class Oracles
{
    private readonly IReadOnlyCollection<string> _named;
    private readonly bool _areNamedIn;

    private Oracles(IReadOnlyCollection<string> named, bool areNamedIn) => (_named, _areNamedIn) = (named, areNamedIn);

    /// <summary>Every rule.</summary>
    public static Oracles All { get; } = AllBut();

    /// <summary>These rules alone.</summary>
    public static Oracles Only(params IReadOnlyCollection<string> rules) => new(rules, areNamedIn: true);

    /// <summary>Every rule but these.</summary>
    public static Oracles AllBut(params IReadOnlyCollection<string> rules) => new(rules, areNamedIn: false);

    public bool Include(string rule) => _named.Contains(rule) == _areNamedIn;
}
