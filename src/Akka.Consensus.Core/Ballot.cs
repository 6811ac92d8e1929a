namespace Akka.Consensus.Core;

/// <summary>
/// A ballot: a round, the node that leads it, and the configuration whose voters it asks. Ballots are compared by configuration, then by
/// round, then by node, so two nodes never share one.
/// </summary>
/// <remarks>Lamport, "Paxos Made Simple" (2001), §2.2: proposals are numbered, and different proposals have different numbers.</remarks>
internal readonly record struct Ballot(long Round, NodeId Node, long Configuration = 0) : IComparable<Ballot>
{
    /// <summary>Lower than every ballot that a node can lead. It means that nothing was promised or accepted.</summary>
    public static Ballot Zero { get; } = new(0, new NodeId(""));

    public int CompareTo(Ballot other) => Configuration != other.Configuration ? Configuration.CompareTo(other.Configuration)
        : Round != other.Round ? Round.CompareTo(other.Round)
        : Node.CompareTo(other.Node);

    /// <summary>Order of ballots.</summary>
    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    /// <summary>Order of ballots.</summary>
    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;

    /// <summary>Order of ballots.</summary>
    public static bool operator <=(Ballot left, Ballot right) => left.CompareTo(right) <= 0;

    /// <summary>Order of ballots.</summary>
    public static bool operator >=(Ballot left, Ballot right) => left.CompareTo(right) >= 0;

    public override string ToString() => Configuration == 0 ? $"{Round}.{Node}" : $"{Configuration}:{Round}.{Node}";
}
