using System.Globalization;

namespace Akka.Consensus.Core.Downing;

/// <summary>How far a process has come into an Akka cluster.</summary>
internal enum JoinStage
{
    Outside,
    Joined,

    /// <summary>The <see cref="JoinRule"/> has let it stay.</summary>
    Confirmed,
}

/// <summary>Where the leases of a process come from. Processes that differ in this must not share an Akka cluster.</summary>
/// <param name="Stage">Whether it is in a cluster.</param>
/// <param name="Environment">Its environment; empty for none.</param>
/// <param name="Group">Its group; null if it does not know that yet, or has none of its own.</param>
/// <param name="Lineage">See <see cref="Members.Membership.Lineage"/>.</param>
internal sealed record Affiliation(JoinStage Stage, string Environment, long? Group, long Lineage)
{
    /// <summary>Whether it has neither a node nor contact points, and so uses whichever voters its cluster has.</summary>
    public bool FollowsCluster { get; init; }

    /// <summary>Whether it was restored for a drill, and so shares a cluster with nobody.</summary>
    public bool IsDrill { get; init; }

    /// <returns>Null unless the text is from <see cref="ToText"/>. Later versions may append fields.</returns>
    public static Affiliation? Parse(string text)
    {
        if (text.Split('|') is not [var stage, var environment, var group, var lineage, var follows, var drill, ..]
            || !Enum.TryParse<JoinStage>(stage, out var reached))
            return null;
        return new Affiliation(reached, environment, Number(group), Number(lineage) ?? 0)
        {
            FollowsCluster = follows == bool.TrueString,
            IsDrill = drill == bool.TrueString,
        };

        static long? Number(string digits) => long.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>The form in which members of different versions exchange it.</summary>
    public string ToText() =>
        string.Create(CultureInfo.InvariantCulture, $"{Stage}|{Environment}|{Group}|{Lineage}|{FollowsCluster}|{IsDrill}");

    /// <summary>Why another process belongs in a different cluster, as the rest of a sentence about it; null if nothing says so.</summary>
    public string? FindConflict(Affiliation other)
    {
        if (IsDrill || other.IsDrill)
            return other.IsDrill ? "is a restore drill" : "is not part of this restore drill";
        if (Environment != other.Environment)
            return $"has the environment '{other.Environment}', and this node has '{Environment}'";
        var groupsDiffer = Group is not null && other.Group is not null && Group != other.Group;
        var lineagesDiffer = Lineage != 0 && other.Lineage != 0 && Lineage != other.Lineage;
        return groupsDiffer || lineagesDiffer ? "uses a different consensus group (a restored group differs from its original)" : null;
    }
}
