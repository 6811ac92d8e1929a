using System.CommandLine;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>sessions</c>: lists the processes that have a session; <c>sessions end ID</c>: ends one.</summary>
internal static class SessionsCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var command = new Command("sessions",
            "List or end the sessions of clients.") { json, SessionEndCommand.Create() };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(access.From(parsed), parsed.GetValue(json)));
        return command;
    }

    private static async Task<int> RunAsync(Access access, bool json)
    {
        var open = await ClusterQuery.AskAsync(access, ListAsync);
        if (json)
            Terminal.Out.Line(Json.Text(new SessionsJson(open.Count, [.. open.Select(SessionJson.Of)])));
        else
            Terminal.Out.Lines(LockLines.Of(open));

        return ExitCodes.Success;
    }

    public static Task<IReadOnlyList<SessionStatus>> ListAsync(IReplicatedLocks locks, CancellationToken stop) =>
        ((ReplicatedLocks)locks).ListSessionsAsync(withExamples: true, ClusterQuery.Patience, stop);
}
