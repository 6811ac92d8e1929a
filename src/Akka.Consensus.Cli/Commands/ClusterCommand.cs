using System.CommandLine;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>cluster</c>: the voters, and the Akka clusters that use them.</summary>
internal static class ClusterCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var show = new Command("show", "Show the id, address, status and role of each voter.") { json };
        var access = AccessOptions.Of(show);
        show.SetAction(parsed => ShowAsync(access.From(parsed), parsed.GetValue(json)));
        return new Command("cluster", "Show the voters and the application's Akka cluster, or remove one of its members.")
        {
            show,
            ContentionCommands.Create("members", "List the members of the Akka cluster, with status, roles and version.",
                (inspector, stop) => inspector.ReadAsync(AkkaCluster.ReadAsync, stop), ClusterLines.OfMembers),
            ContentionCommands.Create("actors", "Show which node hosts each singleton and shard.",
                (inspector, stop) => inspector.ReadAsync(ClusterActors.ReadAsync, stop), ClusterLines.Of),
            CreateRemoval("leave", "Let a member hand over its actors and leave the Akka cluster.", isGraceful: true),
            CreateRemoval("down", "Down a member of the Akka cluster.", isGraceful: false),
        };
    }

    private static Command CreateRemoval(string name, string description, bool isGraceful)
    {
        var member = new Argument<string>("MEMBER") { Description = "Its name or address, as akka-consensus cluster members shows it." };
        var force = new Option<bool>("--force") { Description = "Proceed even if the group loses its quorum." };
        var by = OperatorOption.Create("The operator's name, which the members log.");
        var command = new Command(name, description) { member, force, by };
        var access = AccessOptions.Of(command);
        command.SetAction(async parsed =>
        {
            var who = OperatorOption.Checked(parsed.GetRequiredValue(by));
            Terminal.Out.Line(await ClusterQuery.AskAsync(access.From(parsed), (locks, stop) =>
                new MemberRemoval(locks, parsed.GetRequiredValue(member), isGraceful, parsed.GetValue(force)).RunAsync(who, stop)));
            return ExitCodes.Success;
        });
        return command;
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
        [.. status.Members.Select(m => new MemberJson(m.Id, m.Address, HealthWords.Of(m), m.Role, HealthWords.Of(m.Health), m.IsDrained))],
        status.Level, status.ToleratedFailures, GroupLines.WithProblems(status));
}
