namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>One instance of Paxos, which chooses one value: that of a register, or the vote of one participant in a transaction.</summary>
/// <param name="Name">The register or the transaction.</param>
/// <param name="Part">The participant; empty for a register.</param>
internal readonly record struct InstanceId(string Name, string Part = "") : IComparable<InstanceId>
{
    public int CompareTo(InstanceId other)
    {
        var names = string.CompareOrdinal(Name, other.Name);
        return names != 0 ? names : string.CompareOrdinal(Part, other.Part);
    }

    public override string ToString() => Part.Length == 0 ? Name : $"{Name}/{Part}";
}
