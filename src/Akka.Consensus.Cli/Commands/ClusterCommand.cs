using System.CommandLine;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>cluster show</c>: one row for each member.</summary>
internal static class ClusterCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var show = new Command("show", "Show the id, address, status and role of each voter.") { json };
        var access = AccessOptions.Of(show);
        show.SetAction(parsed => ShowAsync(access.From(parsed), parsed.GetValue(json)));
        return new Command("cluster", "Show the voters and their status.") { show };
    }

    private static async Task<int> ShowAsync(Access access, bool json)
    {
        var status = await ClusterQuery.AskAsync(access, (locks, stop) => locks.GetStatusAsync(ClusterQuery.Patience, stop));
        if (json)
            Terminal.Out.Line(Json.Text(ToJson(status)));
        else
            Terminal.Out.Lines(GroupLines.OfMembers(status));

        return ExitCodes.Success;
    }

    private static ClusterJson ToJson(GroupStatus status) => new(
        status.Group, status.Leader, status.AnsweredBy, status.Members.Count,
        [.. status.Members.Select(m => new MemberJson(m.Id, m.Address, HealthWords.Of(m), m.Role, HealthWords.Of(m.Health)))],
        status.Level, status.ToleratedFailures, GroupLines.WithProblems(status));
}
