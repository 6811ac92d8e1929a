using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus.Core.Members;

/// <summary>Creates a group with seats. One node, the founder, does that alone, and the others are added to it. Not thread-safe.</summary>
/// <remarks>
/// The database makes exactly one id the founder, and that id's journal outlives every process. So an empty journal on the founder proves
/// that there is no group, and no search for one is needed.
/// </remarks>
/// <param name="self">This node.</param>
/// <param name="voters">How many voters the group shall grow to.</param>
/// <param name="timeout">The election timeout.</param>
/// <param name="isFounder">Whether this node is the founder.</param>
internal sealed class SeatBootstrap(NodeId self, int voters, TimeSpan timeout, bool isFounder) : Bootstrap(self, voters, timeout)
{
    /// <summary>What <see cref="DescribeWait"/> returns on every node but the founder.</summary>
    public const string WaitsForGroup = "This node has a seat in the database, and is waiting to be added to the group. That requires "
        + "a majority of the group's voters to be running and reachable.";

    private readonly NodeId _self = self;

    /// <summary>The format in which the group begins.</summary>
    public int Format { private get; init; } = Versions.Current;

    private bool MayFound => isFounder && !HasMetMember;

    public override Hello Greet(NewJournal journal) => new(Voters, IsMember: false, Founder: null, IsReply: false);

    public override void Tick(TimeSpan now, NewJournal journal, IReadOnlyList<Greeting> heard, Effects effects)
    {
        // A pledge with one voter is chosen as soon as it is stored.
        if (journal.Pledge is { } pledge)
        {
            effects.Send(RoleAddress.Acceptor(_self), new CommitPledge(pledge.Group));
        }
        else if (MayFound)
        {
            var first = Membership.First(round: 1, [new Member(_self, MemberRole.Voter, LogIndex.Zero.Next, journal.Incarnation)]);
            var seated = first with { Level = Format, HasSeats = true };
            effects.Send(RoleAddress.Acceptor(_self), new StorePledge(seated, Replaces: null));

            // The answer comes as soon as the pledge is durable.
            effects.Send(RoleAddress.Acceptor(_self), new GetVotingStatus());
        }
    }

    public override string? DescribeWait(NewJournal journal, IReadOnlyList<Greeting> heard) => MayFound ? null : WaitsForGroup;
}
