using System.CommandLine;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>cluster show</c>: one row for each member.</summary>
internal static class ClusterCommand
{
    private const string Unknown = "-";

    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var show = new Command("show", "Show the members: id, address, status, role.") { json };
        var access = AccessOptions.Of(show);
        show.SetAction(parsed => ShowAsync(access.From(parsed), parsed.GetValue(json)));
        return new Command("cluster", "Inspect the cluster.") { show };
    }

    private static async Task<int> ShowAsync(Access access, bool json)
    {
        var status = await ClusterQuery.AskAsync(access, (locks, stop) => locks.GetStatusAsync(ClusterQuery.Patience, stop));
        if (json)
            Terminal.Out.Line(Json.Text(ToJson(status)));
        else
            Print(status);

        return ExitCodes.Success;
    }

    private static void Print(GroupStatus status)
    {
        TextTable.Write(Terminal.Out,
        [
            ["ID", "ADDRESS", "STATUS", "ROLE"],
            .. status.Members.Select(m => new[] { m.Id, m.Address ?? Unknown, StatusOf(m), m.Role }),
        ]);
        Terminal.Out.Line($"Count: {status.Members.Count} nodes");
        Terminal.Out.Line($"Level: {status.Level}");
        Terminal.Out.Line(HealthWords.Tolerance(status.ToleratedFailures));
        if (StateMachineRows.WithProblems(status) is [_, ..] names)
            Terminal.Out.Line($"State machines with problems: {string.Join(", ", names)}; see akka-consensus state-machines");
    }

    private static ClusterJson ToJson(GroupStatus status) => new(
        status.Group, status.Leader, status.AnsweredBy, status.Members.Count,
        [.. status.Members.Select(m => new MemberJson(m.Id, m.Address, StatusOf(m), m.Role, HealthWords.Of(m.Health)))], status.Level,
        status.ToleratedFailures, StateMachineRows.WithProblems(status));

    private static string StatusOf(MemberStatus member) => member switch
    {
        { Health: MemberHealth.NotAdmitted } => HealthWords.Of(member.Health),
        { Reachable: false } => "unreachable",
        { Health: not (MemberHealth.Healthy or MemberHealth.Unknown) } => HealthWords.Of(member.Health),
        { IsMember: false } => "joining",
        _ => "up",
    };
}
