using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Members;

/// <summary>
/// The members of a group at some index of its log. Only a <see cref="Reconfigure"/> entry changes them. Immutable.
/// </summary>
/// <remarks>
/// Lamport, Malkhi, Zhou, "Reconfiguring a State Machine" (2010), §3.1.1: the stop-sign method. A change of voters takes these entries:
/// <list type="number">
/// <item>The new nodes become learners, and <see cref="Target"/> names the next voters.</item>
/// <item>When they have caught up, the stop-sign begins the next <see cref="Configuration"/>.</item>
/// <item>When a majority of the new voters has the log, the registers and the transactions, <see cref="Former"/> is cleared.</item>
/// <item>When no transaction needs a leaving member, it is <see cref="Retired"/>.</item>
/// </list>
/// </remarks>
internal sealed record Membership
{
    /// <summary>The largest number of members.</summary>
    public const int MaxMembers = 64;

    /// <summary>The largest <see cref="Size"/> at which members are added. It limits how many ids a group can ever use.</summary>
    public const int MaxBytes = 32 * 1024;

    // Ids of incarnations are random, so none comes back. The last ones are kept for the transactions that still name them.
    private const int KeptIncarnations = 128;

    /// <summary>Of a node that joins a group, and has not been added yet.</summary>
    public static Membership Unknown { get; } = new();

    /// <summary>Identifies the group. A restored group is another group.</summary>
    public long Group { get; init; }

    /// <summary>
    /// Identifies the group together with those that are restored from it; 0 before level 3. Unlike <see cref="Group"/>, it differs
    /// between two groups whose founders have the same ids.
    /// </summary>
    public long Lineage { get; init; }

    /// <summary>Rises with each restore or recovery; 0 in a group that was bootstrapped.</summary>
    public int Epoch { get; init; }

    /// <summary>
    /// The <see cref="BeginEpoch.Floor"/> of the restore that began this group, which orders two restores into one epoch. 0 if the group
    /// was not restored, or before format 4.
    /// </summary>
    public long RestoredAt { get; init; }

    /// <summary>The index of the entry that holds this membership; zero before format 4.</summary>
    public LogIndex Index { get; init; }

    /// <summary>The newest version whose formats the members may write.</summary>
    public int Level { get; init; } = Versions.First;

    /// <summary>Whether the group was created or restored with seats. Before format 6, only the format shows that.</summary>
    public bool HasSeats { get => field || Level == Versions.Fifth; init; }

    /// <summary>Rises with every entry that changes the membership; 0 before the first.</summary>
    public long Revision { get; init; }

    /// <summary>The number of the configuration. It rises when the voters change.</summary>
    public long Configuration { get; init; }

    /// <summary>The voter that begins this configuration's first ballot without an election; null if none does.</summary>
    public NodeId? FirstLeader { get; init; }

    /// <summary>The members, ordered by id.</summary>
    public ImmutableArray<Member> Members { get; init; } = [];

    /// <summary>The voters of the next configuration, ordered by id; empty if none is planned.</summary>
    public ImmutableArray<NodeId> Target { get; init; } = [];

    /// <summary>The voters of the previous configuration, as long as the present ones need them.</summary>
    public ImmutableArray<NodeId> Former { get; init; } = [];

    /// <summary>The ids of removed members. They are never used again (R5).</summary>
    public ImmutableArray<NodeId> Retired { get; init; } = [];

    /// <summary>The voters, ordered by id.</summary>
    public ImmutableArray<NodeId> Voters => [.. With(MemberRole.Voter).Select(m => m.Id)];

    /// <summary>The ids of all present and former members.</summary>
    public IEnumerable<NodeId> UsedIds => Retired.Concat(Members.Select(m => m.Id));

    /// <summary>False for <see cref="Unknown"/>.</summary>
    public bool IsKnown => !Members.IsEmpty;

    /// <summary>Whether <see cref="First"/> of this build makes this membership.</summary>
    public bool IsFirst => Revision > 0 && Equals(First(Revision, Members));

    /// <summary>Whether a change of voters is under way.</summary>
    public bool IsChanging => !Target.IsEmpty || !Former.IsEmpty;

    /// <summary>Its largest size in a message, in bytes.</summary>
    public int Size => WireSize.Of(Level >= Versions.Sixth ? 9 : Level >= Versions.Fourth ? 8 : 6, FirstLeader?.Value)
        + Members.Sum(m => WireSize.Of(3, m.Id.Value))
        + Target.Concat(Former).Concat(Retired).Sum(id => WireSize.Of(id.Value));

    /// <summary>The membership of a new group.</summary>
    public static Membership Founded(IReadOnlyCollection<NodeId> founders)
    {
        var group = Fingerprint.Empty;
        foreach (var founder in founders.Order())
            group.Add(founder.Value);
        return founders.Count == 0 ? Unknown : new Membership
        {
            Group = unchecked((long)group.Value),
            Members = [.. founders.Order().Select(id => new Member(id, MemberRole.Voter, LogIndex.Zero, Journal: null))],
        };
    }

    /// <summary>The first entry of a group of nodes with names: see <see cref="Bootstrap"/>.</summary>
    /// <param name="round">Orders the attempts to bootstrap. Each attempt is another group, even with the same voters.</param>
    /// <param name="voters">The first voters, with their journals.</param>
    /// <remarks>
    /// Each first voter computes this entry, and pledges are compared by <see cref="Group"/> alone. So it must be the entry that 2.0
    /// computes, which has format 4. The first leader raises that.
    /// </remarks>
    public static Membership First(long round, IEnumerable<Member> voters)
    {
        var members = voters.DistinctBy(m => m.Id).OrderBy(m => m.Id)
            .Select(m => m with { Role = MemberRole.Voter, Since = LogIndex.Zero.Next }).ToImmutableArray();
        var group = Fingerprint.Empty;
        group.Add(round);
        foreach (var member in members)
        {
            group.Add(member.Id.Value);
            group.Add(member.Journal ?? 0);
        }

        return new Membership
        {
            Group = unchecked((long)group.Value),
            Level = Versions.Fourth,
            Revision = round,
            Index = LogIndex.Zero.Next,
            Configuration = 1,
            Members = members,
            Former = [.. members.Select(m => m.Id)],
        }.WithLineage();
    }

    /// <summary>
    /// This membership with a <see cref="Lineage"/>. It is derived from the members' journals, so a backup from before level 3 gives the
    /// same one unless the members have changed since.
    /// </summary>
    public Membership WithLineage()
    {
        if (Lineage != 0)
            return this;
        var lineage = Fingerprint.Empty;
        lineage.Add(Group);
        foreach (var member in Members)
            lineage.Add(member.Journal ?? 0);
        return this with { Lineage = unchecked((long)lineage.Value) | 1 };
    }

    /// <summary>This membership in a later format.</summary>
    public Membership RaiseTo(int level) => this with { Level = level, HasSeats = HasSeats };

    /// <summary>The members that have a role.</summary>
    public IEnumerable<Member> With(MemberRole role) => Members.Where(m => m.Role == role);

    /// <summary>The member with this id; null if there is none.</summary>
    public Member? Find(NodeId id)
    {
        foreach (var member in Members)
        {
            if (member.Id == id)
                return member;
        }

        return null;
    }

    /// <summary>The id of the only member that has a name, unless the name is an id itself.</summary>
    public NodeId Resolve(NodeId name) =>
        !UsedIds.Contains(name) && Members.Where(m => NodeName.Of(m.Id) == name.Value).ToList() is [var only] ? only.Id : name;

    /// <summary>Whether this node is a voter.</summary>
    public bool IsVoter(NodeId id) => Find(id)?.Role == MemberRole.Voter;

    /// <summary>Whether a node was removed. An incarnation may have been dropped from a full <see cref="Retired"/>.</summary>
    public bool HasRemoved(NodeId id) =>
        Retired.Contains(id) || (Retired.Length >= KeptIncarnations && NodeName.IsIncarnation(id) && Find(id) is null);

    /// <summary>Tells a node that it may fetch the log, or that it was removed.</summary>
    public MembershipNotice NoticeFor(NodeId id) =>
        new(Configuration, Find(id)?.Journal) { IsVoter = IsVoter(id), IsRetired = Retired.Contains(id) };

    /// <summary>The quorums of this configuration.</summary>
    public Quorum ToQuorum() => Quorum.Majority(Voters, Configuration);

    /// <summary>Whether a role that uses this quorum must change to <see cref="ToQuorum"/>.</summary>
    public bool Supersedes(Quorum quorum) => Configuration > quorum.Configuration || (IsKnown && quorum.Members.IsEmpty);

    /// <summary>The next configuration, in which <see cref="Target"/> votes.</summary>
    /// <param name="stopSign">The index of the entry that ends this configuration.</param>
    /// <param name="firstLeader">See <see cref="FirstLeader"/>.</param>
    /// <param name="dropped">What becomes of the voters that are not in the target.</param>
    public Membership Seal(LogIndex stopSign, NodeId firstLeader, MemberRole dropped = MemberRole.Leaving) => this with
    {
        Configuration = Configuration + 1,
        FirstLeader = firstLeader,
        Members = [.. Members.Select(m => Target.Contains(m.Id) == (m.Role == MemberRole.Voter)
            ? m
            : m with { Role = m.Role == MemberRole.Voter ? dropped : MemberRole.Voter, Since = stopSign })],
        Target = [],
        Former = Voters,
    };

    /// <summary>This membership without some members that do not vote.</summary>
    public Membership Retire(IReadOnlyCollection<NodeId> ids)
    {
        var retired = Retired.AddRange(ids);
        var forgotten = retired.Where(NodeName.IsIncarnation).SkipLast(KeptIncarnations);
        return this with { Members = Members.RemoveAll(m => ids.Contains(m.Id)), Retired = retired.RemoveRange(forgotten) };
    }

    public bool Equals(Membership? other) =>
        other is not null && MembershipCodec.ToBytes(this).SequenceEqual(MembershipCodec.ToBytes(other));

    public override int GetHashCode() => Revision.GetHashCode();

    public override string ToString() =>
        $"revision {Revision}, configuration {Configuration}: {string.Join(", ", Members.Select(m => $"{m.Id} {m.Role}"))}";
}
