using System.Collections.Immutable;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Members;

/// <summary>The voters of a group, and the size of a quorum in each phase. Immutable.</summary>
/// <remarks>
/// Every phase-1 quorum must intersect every phase-2 quorum. Quorums of the same phase need not intersect (Howard, Malkhi, Spiegelman,
/// "Flexible Paxos" (2016), §3).
/// </remarks>
internal sealed class Quorum
{
    /// <summary>Creates quorums of the given sizes.</summary>
    /// <exception cref="InvariantException">A member is listed twice, a quorum is larger than the group, or quorums of different phases
    /// might not intersect.</exception>
    public Quorum(IEnumerable<NodeId> members, int phase1, int phase2)
    {
        Members = members.ToImmutableArray().Sort();
        Phase1 = phase1;
        Phase2 = phase2;
        for (var i = 1; i < Members.Length; i++)
            Invariant.Require(Members[i - 1] != Members[i], "a member is listed twice");
        Invariant.Require(phase1 + phase2 > Members.Length, "P9: a phase-1 quorum must meet every phase-2 quorum");
        Invariant.Require(phase1 <= Members.Length && phase2 <= Members.Length, "a quorum is no larger than the group");
    }

    private Quorum() => (Members, Phase1, Phase2) = ([], 1, 1);

    /// <summary>Of a node that joins a group, and knows no voters yet. No set of nodes is a quorum.</summary>
    public static Quorum None { get; } = new();

    /// <summary>The number of the configuration. Only votes for its ballots count.</summary>
    public long Configuration { get; private init; }

    /// <summary>The voters, ordered by id.</summary>
    public ImmutableArray<NodeId> Members { get; }

    /// <summary>How many promises a proposer needs before it may propose.</summary>
    public int Phase1 { get; }

    /// <summary>How many votes make a value chosen.</summary>
    public int Phase2 { get; }

    /// <summary>Majority quorums in both phases.</summary>
    public static Quorum Majority(IReadOnlyCollection<NodeId> members, long configuration = 0) =>
        members.Count == 0 ? None : new(members, members.Count / 2 + 1, members.Count / 2 + 1) { Configuration = configuration };

    /// <summary>Whether these nodes include a phase-1 quorum.</summary>
    public bool IsPhase1(IReadOnlySet<NodeId> nodes) => CountMembers(nodes) >= Phase1;

    /// <summary>Whether these nodes include a phase-2 quorum.</summary>
    public bool IsPhase2(IReadOnlySet<NodeId> nodes) => CountMembers(nodes) >= Phase2;

    /// <summary>The highest value that all members of some phase-2 quorum have reached.</summary>
    public long ReachedInPhase2(Func<NodeId, long> reached)
    {
        Span<long> values = stackalloc long[Members.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = reached(Members[i]);
        values.Sort();
        return values[^Phase2];
    }

    private int CountMembers(IReadOnlySet<NodeId> nodes)
    {
        var count = 0;
        foreach (var member in Members)
        {
            if (nodes.Contains(member))
                count++;
        }

        return count;
    }
}
