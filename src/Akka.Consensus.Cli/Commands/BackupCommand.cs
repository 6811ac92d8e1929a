using System.CommandLine;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Files;

namespace Akka.Consensus.Cli;

/// <summary><c>backup</c>: writes the state of a running group into a file, or checks such a file.</summary>
internal static class BackupCommand
{
    private const string Standard = "-";

    private static readonly TimeSpan DirectPatience = TimeSpan.FromSeconds(2);

    public static Command Create()
    {
        var (written, read) = (FileArgument(), FileArgument());
        var (json, verifyJson) = (ClusterQuery.JsonOption(), ClusterQuery.JsonOption());
        var verify = new Command("verify", "Verify a backup, and show its contents.") { read, verifyJson };
        verify.SetAction(parsed =>
            Describe(Terminal.Out, parsed.GetRequiredValue(read), Read(parsed.GetRequiredValue(read)), parsed.GetValue(verifyJson)));
        var command = new Command("backup", "Write a backup of the group's state to a file.") { written, json, verify };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => TakeAsync(access.From(parsed), parsed.GetRequiredValue(written), parsed.GetValue(json)));
        return command;
    }

    public static Argument<string> FileArgument() =>
        new("FILE") { Description = "The backup: a file or a pipe; - for standard input or output." };

    public static Backup Read(string path) => path == Standard ? BackupFile.Read(Terminal.OpenInput(), "standard input")
        : File.Exists(path) ? BackupFile.Read(path)
        : throw new CliException($"The file {path} does not exist.", ExitCodes.Usage);

    private static async Task<int> TakeAsync(Access access, string path, bool json)
    {
        var isOutput = path is Standard or "/dev/stdout" or "/dev/fd/1";
        if (isOutput && !Terminal.IsRedirected)
            throw new CliException("A backup is binary, and is not written to a terminal. Use a pipe, or name a file.", ExitCodes.Usage);
        await using var stream = isOutput ? Terminal.OpenOutput() : OpenUnlessReplaced(path);
        var messages = isOutput ? Terminal.Error : Terminal.Out;
        var progress = json ? LineWriter.None : messages;
        var backup = await FetchAsync(access, progress);
        if (stream is null)
            BackupFile.Write(path, backup);
        else
            BackupFile.Write(stream, backup);
        if (stream is FileStream { CanSeek: true, Length: > 0 } file)
            DiskSync.File(file);
        return Describe(messages, path, backup, json);
    }

    /// <summary>
    /// An ActorSystem takes longer to start than most backups take. But only it reaches nodes with <c>use-passive-connections = off</c>,
    /// which never answer over a direct connection.
    /// </summary>
    private static async Task<Backup> FetchAsync(Access access, LineWriter progress)
    {
        var backup = await ClusterQuery.AskDirectlyAsync(access, async (direct, stop) =>
            await IsAnsweredAsync(direct, stop) ? await FetchThroughAsync(direct.StartRequests(), stop) : null);
        return backup ?? await ClusterQuery.AskAsync(access, (ClusterConnection connection, CancellationToken stop) =>
            FetchThroughAsync(Requests.Get(connection.System), stop));

        Task<Backup> FetchThroughAsync(RequestSender requests, CancellationToken stop) =>
            BackupReader.TakeAsync(new OperatorClient(requests, ClusterQuery.Patience), progress.Line, stop);
    }

    private static async Task<bool> IsAnsweredAsync(DirectConnection direct, CancellationToken stop)
    {
        try
        {
            await direct.Session.StatusAsync(DirectPatience, stop);
            return true;
        }
        catch (ConsensusUnavailableException)
        {
            return false;
        }
    }

    /// <summary>Opens a pipe, a device or an empty file. Null for a new file or an earlier backup: those get their name last.</summary>
    private static FileStream? OpenUnlessReplaced(string path)
    {
        if (path.Length == 0 || Directory.Exists(path) || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))))
            throw new CliException($"{path} cannot be created. Name a file in an existing directory.", ExitCodes.Usage);
        if (!File.Exists(path))
            return null;
        if (new FileInfo(path) is { LinkTarget: not null } or { Length: 0 })
        {
            var stream = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            if (!stream.CanSeek || stream.Length == 0)
                return stream;
            stream.Dispose();
        }

        using var earlier = File.OpenRead(path);
        return BackupFile.HasHeader(earlier)
            ? null
            : throw new CliException($"{path} exists, and is not a backup. Name another file.", ExitCodes.Usage);
    }

    private static int Describe(LineWriter to, string path, Backup backup, bool json)
    {
        if (json)
        {
            to.Line(Json.Text(new BackupJson(path, backup.Snapshot.Index.Value, backup.Membership.Epoch,
                backup.Snapshot.State.Length, backup.Registers.Count, [.. backup.Membership.Voters.Select(v => v.Value)],
                backup.OmittedMaps)));
            return ExitCodes.Success;
        }

        to.Line($"{path}: index {backup.Snapshot.Index}, epoch {backup.Membership.Epoch}, {backup.Snapshot.State.Length} bytes "
            + $"of state, {backup.Registers.Count} registers, voters {string.Join(", ", backup.Membership.Voters)}");
        if (backup.OmittedMaps.Count > 0)
            to.Line($"The backup does not include these maps, whose strategy is not paxos: {string.Join(", ", backup.OmittedMaps)}");
        return ExitCodes.Success;
    }
}
