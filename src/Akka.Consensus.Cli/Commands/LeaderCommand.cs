using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary><c>leader</c>: prints the leader.</summary>
internal static class LeaderCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var command = new Command("leader", "Show the leader, or transfer the leadership.") { json, CreateTransfer() };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(access.From(parsed), parsed.GetValue(json)));
        return command;
    }

    private static Command CreateTransfer() => MembersCommand.AboutNode("transfer", "Make another voter the leader.",
        (members, node, stop) => members.TransferLeadershipAsync(node, stop), done: "leads");

    private static async Task<int> RunAsync(Access access, bool json)
    {
        var status = await ClusterQuery.AskAsync(access, (locks, stop) => locks.GetStatusAsync(ClusterQuery.Patience, stop));
        if (status.Leader is not { } leader)
        {
            throw new CliException(
                $"{status.AnsweredBy} knows no leader. Run `akka-consensus cluster show` to check that a majority of the nodes is up.",
                ExitCodes.Unavailable);
        }

        var address = status.Members.FirstOrDefault(member => member.Id == leader)?.Address;
        Terminal.Out.Line(json
            ? Json.Text(new LeaderJson(leader, address, status.Ballot, status.AnsweredBy))
            : $"{leader}  {address ?? "-"}  ballot {status.Ballot ?? "-"}");
        return ExitCodes.Success;
    }
}
