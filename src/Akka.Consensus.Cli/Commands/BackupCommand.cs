using System.CommandLine;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;

namespace Akka.Consensus.Cli;

/// <summary><c>backup</c>: writes the state of a running group into a file, or checks such a file.</summary>
internal static class BackupCommand
{
    public static Command Create()
    {
        var (written, read) = (FileArgument(), FileArgument());
        var (json, verifyJson) = (ClusterQuery.JsonOption(), ClusterQuery.JsonOption());
        var verify = new Command("verify", "Check a backup, and say what it holds.") { read, verifyJson };
        verify.SetAction(parsed =>
            Describe(parsed.GetRequiredValue(read), Read(parsed.GetRequiredValue(read)), parsed.GetValue(verifyJson)));
        var command = new Command("backup", "Write the group's state into a file.") { written, json, verify };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => TakeAsync(access.From(parsed), parsed.GetRequiredValue(written), parsed.GetValue(json)));
        return command;
    }

    public static Argument<string> FileArgument() => new("FILE") { Description = "The backup." };

    public static Backup Read(string path) =>
        File.Exists(path) ? BackupFile.Read(path) : throw new CliException($"{path}: there is no such file.", ExitCodes.Usage);

    private static async Task<int> TakeAsync(Access access, string path, bool json)
    {
        if (path.Length == 0 || Directory.Exists(path) || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))))
            throw new CliException($"{path}: name a file in a folder that exists.", ExitCodes.Usage);
        if (File.Exists(path) && (new FileInfo(path).Length == 0 || !BackupFile.HasHeader(path)))
            throw new CliException($"{path} exists, and is not a backup; name another file.", ExitCodes.Usage);
        var progress = json ? LineWriter.None : Terminal.Out;
        var backup = await ClusterQuery.AskAsync(access, (ClusterConnection connection, CancellationToken stop) =>
            Backup.TakeAsync(new OperatorClient(Requests.Get(connection.System), ClusterQuery.Patience), progress.Line, stop));
        BackupFile.Write(path, backup);
        return Describe(path, backup, json);
    }

    private static int Describe(string path, Backup backup, bool json)
    {
        if (json)
        {
            Terminal.Out.Line(Json.Text(new BackupJson(path, backup.Snapshot.Index.Value, backup.Membership.Epoch,
                backup.Snapshot.State.Length, backup.Registers.Count, [.. backup.Membership.Voters.Select(v => v.Value)],
                backup.OmittedMaps)));
            return ExitCodes.Success;
        }

        Terminal.Out.Line($"{path}: index {backup.Snapshot.Index}, epoch {backup.Membership.Epoch}, {backup.Snapshot.State.Length} bytes "
            + $"of state, {backup.Registers.Count} registers, voters {string.Join(", ", backup.Membership.Voters)}");
        if (backup.OmittedMaps.Count > 0)
            Terminal.Out.Line($"it does not hold these maps, whose strategy is not paxos: {string.Join(", ", backup.OmittedMaps)}");
        return ExitCodes.Success;
    }
}
