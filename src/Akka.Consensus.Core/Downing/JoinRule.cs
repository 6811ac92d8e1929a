namespace Akka.Consensus.Core.Downing;

/// <summary>What a process that has just joined an Akka cluster has found out about another member.</summary>
/// <param name="Id">See <see cref="ClusterLocks"/>.</param>
/// <param name="IsOlder">Whether it precedes the process in Akka's order of age.</param>
/// <param name="HasResponded">Whether it has responded in time.</param>
/// <param name="Affiliation">Null if it has stated none, like plain Akka.</param>
internal sealed record MemberResponse(string Id, bool IsOlder, bool HasResponded, Affiliation? Affiliation);

/// <summary>A result of the <see cref="JoinRule"/>.</summary>
internal abstract record JoinVerdict
{
    public sealed record Stay : JoinVerdict;

    public sealed record Wait(string Reason) : JoinVerdict;

    public sealed record Leave(string Reason) : JoinVerdict;
}

/// <summary>Decides whether the Akka cluster that a process has joined is that of its own group and environment.</summary>
/// <remarks>
/// Each process decides once, and only about itself. Only confirmed members count against it, and one confirmed member of its own kind
/// outweighs them all. So an intruder displaces neither those that were there before it, nor those that join while it is leaving. If no
/// member is confirmed, as at a cold start, the oldest decides first.
/// </remarks>
internal static class JoinRule
{
    /// <param name="own">This process.</param>
    /// <param name="members">The other members.</param>
    public static JoinVerdict Judge(Affiliation own, IReadOnlyList<MemberResponse> members)
    {
        if (members.Any(member => Confirms(own, member)))
            return new JoinVerdict.Stay();
        foreach (var member in members)
        {
            if (FindObjection(own, member) is { } conflict)
                return new JoinVerdict.Leave($"The member at {PlaceOf(member)} {conflict}.");
        }

        if (members.FirstOrDefault(member => !member.HasResponded) is { } silent)
            return new JoinVerdict.Wait($"The member at {PlaceOf(silent)} does not respond.");
        return members.FirstOrDefault(MayStillDecide) is { } undecided
            ? new JoinVerdict.Wait($"This node or the member at {PlaceOf(undecided)} has not reached its voters yet.")
            : new JoinVerdict.Stay();

        bool MayStillDecide(MemberResponse member) => member.Affiliation is { } theirs
            && (member.IsOlder || theirs.Stage == JoinStage.Confirmed) && (!theirs.FollowsCluster || own.FindConflict(theirs) is not null);
    }

    /// <summary>Whether this response alone lets the process stay.</summary>
    public static bool Confirms(Affiliation own, MemberResponse member) => member.Affiliation is { Stage: JoinStage.Confirmed } theirs
        && own.FindConflict(theirs) is null && (own.FollowsCluster || (own.Group is not null && own.Group == theirs.Group));

    /// <summary>Whether this response does not count against the process. One that does not know its group yet cannot tell.</summary>
    public static bool IsUndisputed(Affiliation own, MemberResponse member) => own.Group is not null && FindObjection(own, member) is null;

    private static string? FindObjection(Affiliation own, MemberResponse member) =>
        member.Affiliation is { Stage: JoinStage.Confirmed } theirs ? own.FindConflict(theirs) : null;

    private static string PlaceOf(MemberResponse member) => ClusterLocks.AddressOf(member.Id).Split('@')[^1];
}
