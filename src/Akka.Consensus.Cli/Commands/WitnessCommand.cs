using System.CommandLine;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Witness;

namespace Akka.Consensus.Cli;

/// <summary><c>witness</c>: closes the session of each process of a folder as soon as that process has exited.</summary>
internal static class WitnessCommand
{
    public const string Help = """
        Run it on the application's host and as its user: as a sidecar with the same volume, or as a second systemd unit. It needs no
        operator secret. If it is missing or slow, a session expires as usual. A lock's delay applies either way.

        Examples:
          akka-consensus witness /run/shop --database-file /run/secrets/database
          akka-consensus witness /run/shop --contact shop-peers:4053
        """;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(40);

    public static Command Create()
    {
        var folder = new Argument<string>("FOLDER") { Description = "The application's akka.consensus.witness-dir." };
        var command = new Command("witness", "Free the locks of a crashed process immediately, until Ctrl+C.") { folder };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(parsed.GetRequiredValue(folder), access.From(parsed, waitsForDatabase: true)));
        return command;
    }

    private static async Task<int> RunAsync(string folder, Access access)
    {
        if (!OperatingSystem.IsLinux() || folder.Length == 0 || File.Exists(folder))
            throw new CliException($"'{folder}' cannot be a witness directory. {SessionFile.NoProof}", ExitCodes.Usage);
        using var interruption = new Interruption();
        Terminal.Out.Line($"Watching {Path.GetFullPath(folder)}{(Directory.Exists(folder) ? "" : ", which is not found yet")}.");
        while (!interruption.Token.IsCancellationRequested)
        {
            await using var connection = new DirectConnection(access, new ClientTimes());
            _ = ConnectAsync(connection, access, interruption.Token);
            Watch(folder, connection, interruption.Token);
        }

        return ExitCodes.Success;
    }

    /// <summary>Returns after a report that has failed, because the group may have been replaced.</summary>
    private static void Watch(string folder, DirectConnection connection, CancellationToken stop)
    {
        var (reports, warnings) = (new Dictionary<string, Task<bool>>(), new HashSet<string>());
        while (!stop.WaitHandle.WaitOne(Interval) && !reports.Values.Any(report => report is { IsCompleted: true, Result: false }))
        {
            var proven = SessionFile.FindProven(folder, WarnOnce).ToDictionary();
            foreach (var (path, exited) in proven.Where(file => !reports.ContainsKey(file.Key)))
                reports[path] = ExitReport.SendAsync(connection.Session, path, exited, Terminal.Out.Line, stop);
            foreach (var path in reports.Keys.Except(proven.Keys).Where(path => reports[path] is { IsCompleted: true, Result: true }))
                reports.Remove(path);
        }

        void WarnOnce(string warning)
        {
            if (warnings.Add(warning))
                Failures.Warn(warning);
        }
    }

    /// <summary>Takes a lock once. That shows a wrong contact, opens the session, and compiles the code before it is urgent.</summary>
    private static async Task ConnectAsync(DirectConnection connection, Access access, CancellationToken stop)
    {
        var request = new Acquire($"{ClusterLocks.Prefix}witness/{Guid.NewGuid():n}", Waits: true);
        var acquiring = connection.Session.AcquireAsync(request, LockOptions.Default, timeout: null, queued: null, stop);
        if (await Task.WhenAny(acquiring, Task.Delay(ClusterQuery.Patience, CancellationToken.None)) != acquiring)
            Failures.Warn($"No quorum responds yet. {access.Explain(connection)}");
        if ((await acquiring).Handle is not { } handle)
            return;
        await handle.ReleaseAsync(stop);
        Terminal.Out.Line("Connected to the group.");
    }
}
