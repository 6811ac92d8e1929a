using Akka.Consensus.Client;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>How tables and JSON show health.</summary>
internal static class HealthWords
{
    public const string Drained = "drained";

    /// <summary>One word, so that scripts can split a row at its spaces.</summary>
    public static string Of(MemberHealth health) => health switch
    {
        MemberHealth.Healthy => "healthy",
        MemberHealth.Silent => "silent",
        MemberHealth.NotAdmitted => "not-admitted",
        MemberHealth.NotVoting => "not-voting",
        MemberHealth.NotApplying => "not-applying",
        _ => "unknown",
    };

    /// <summary>One word for a voter.</summary>
    public static string Of(MemberStatus member) => member switch
    {
        { Health: MemberHealth.NotAdmitted } => Of(member.Health),
        { Reachable: false } => "unreachable",
        { Health: not (MemberHealth.Healthy or MemberHealth.Unknown) } => Of(member.Health),
        { IsDrained: true } => Drained,
        { IsMember: false } => "joining",
        _ => "up",
    };

    /// <summary>One word for a voter or a learner.</summary>
    public static string Of(GroupMember member) =>
        member.Health != MemberHealth.Healthy ? Of(member.Health) : member.IsDrained ? Drained : "up";

    /// <summary>The line below a table of members.</summary>
    public static string Tolerance(int failures) => $"Tolerance: {HealthReading.Tolerance(failures)}";
}
