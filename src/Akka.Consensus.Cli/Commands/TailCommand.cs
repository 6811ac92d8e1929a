using System.CommandLine;
using System.Globalization;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>tail</c>: prints a line for each event as it happens.</summary>
internal static class TailCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    // A longer name shifts the rest of its row, because rows that are already printed cannot be realigned.
    private static readonly int[] Widths = [8, 7, 11, 20, 24, 15, 0];

    public static Command Create()
    {
        var name = new Option<string?>("--name") { Description = "Show only the events of this lock.", HelpName = "NAME" };
        var json = new Option<bool>("--json") { Description = "Print one JSON object per line." };
        var command = new Command("tail", "Follow the events of locks and sessions, until Ctrl+C.") { name, json };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(parsed.GetValue(name), access.From(parsed), parsed.GetValue(json)));
        return command;
    }

    private static Task<int> RunAsync(string? name, Access access, bool json)
    {
        LockNames.CheckKnown(name);
        return ClusterQuery.AskAsync(access,
            (locks, stop) => EndlessOutput.WriteAsync(output => FollowAsync(locks, name, json ? PrintJson : PrintRow, output, stop), stop));
    }

    private static async Task FollowAsync(
        IReplicatedLocks locks, string? name, Action<LineWriter, LockEvent, ClientNames, DateTimeOffset?> print, LineWriter output,
        CancellationToken stop)
    {
        var reader = new EventReader(locks, name);
        var clients = new ClientNames(locks);
        var after = await reader.EndAsync(stop);
        Failures.Warn($"following {name ?? "all locks"} after log index {after.Index}. Press Ctrl+C to stop.");
        var (isAway, epoch) = (false, EpochOf(locks));
        while (true)
        {
            try
            {
                var page = await reader.NextAsync(after, stop);
                if (EpochOf(locks) != epoch)
                {
                    (page, clients) = (await reader.AboveAsync(((ReplicatedLocks)locks).Client.RestoredAt(), stop), new ClientNames(locks));
                    (after, epoch) = (page.Since, EpochOf(locks));
                    Failures.Warn($"The group was restored or recovered, in epoch {epoch}. Log indexes may repeat.");
                }

                await clients.LearnAsync(page.Events, stop);
                if (page.Since > after)
                    Failures.Warn(LogCommand.Forgotten(after, page.Since));
                foreach (var happened in page.Events)
                    print(output, happened, clients, page.Times.TryGetValue(happened.Position, out var time) ? time : null);
                after = page.UpTo > after ? page.UpTo : after;
                isAway = false;
                if (!page.IsComplete)
                    continue;
            }
            catch (Exception failure) when (failure is ConsensusUnavailableException or ConsensusOverloadedException)
            {
                if (!isAway)
                    Failures.Warn($"{failure.Message.TrimEnd('.')}. Retrying from log index {after.Index}.");
                isAway = true;
            }

            await Task.Delay(Pause, stop);
        }
    }

    private static int EpochOf(IReplicatedLocks locks) => ((ReplicatedLocks)locks).Client.Epoch();

    private static void PrintRow(LineWriter output, LockEvent happened, ClientNames clients, DateTimeOffset? time) =>
        output.Line(Columns.Line(
            [(time?.LocalDateTime ?? DateTime.Now).ToString("HH:mm:ss", CultureInfo.InvariantCulture), .. LockLines.Row(happened, clients)],
            Widths));

    private static void PrintJson(LineWriter output, LockEvent happened, ClientNames clients, DateTimeOffset? time) =>
        output.Line(Json.Text(EventRows.ToJson(happened, clients, time, DateTimeOffset.Now)));
}
