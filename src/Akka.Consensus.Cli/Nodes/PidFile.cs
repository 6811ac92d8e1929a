using System.Globalization;
using System.Text;
using Akka.Consensus.Files;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Cli;

/// <summary>
/// The file <c>node.pid</c>. It contains the id of the process that uses a node's folder, and its lock keeps a second process out. The
/// system releases the lock when the process ends, so the file of a killed node does no harm.
/// </summary>
internal sealed class PidFile : IDisposable
{
    private readonly string _path;
    private readonly SafeFileHandle _hold;

    private PidFile(string path, SafeFileHandle hold)
    {
        _path = path;
        _hold = hold;
    }

    public static PidFile Claim(string id, string folder)
    {
        var path = PathIn(folder);
        try
        {
            PrivateAccess.CreateFolder(folder);

            // Locked exclusively for a moment, which fails if another process has a lock; then shared, so that others can read the file. If
            // two processes interfere in between, at most one succeeds.
            var hold = OwnFile.OpenLocked(path);
            RandomAccess.SetLength(hold, 0);
            RandomAccess.Write(hold, Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{Environment.ProcessId}\n")), 0);
            if (OwnFile.Share(hold))
                return new PidFile(path, hold);
            hold.Dispose();
            throw AlreadyRuns(id, folder, ReadPid(path));
        }
        catch (IOException failure) when (OwnFile.IsLocked(failure))
        {
            throw AlreadyRuns(id, folder, ReadPid(path));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                $"{folder} is not writable. Change its permissions, or use another directory with --data. ({failure.Message})");
        }
    }

    public static bool IsHeld(string folder, out string pid)
    {
        var path = PathIn(folder);
        pid = "?";
        if (!Path.Exists(path))
            return false;
        try
        {
            OwnFile.OpenLocked(path).Dispose();
            return false;
        }
        catch (IOException failure) when (OwnFile.IsLocked(failure))
        {
            pid = ReadPid(path);
            return true;
        }
        catch (Exception other) when (other is IOException or UnauthorizedAccessException)
        {
            return false; // a node that starts there reports the error
        }
    }

    public static CliException AlreadyRuns(string id, string folder, string pid) =>
        new($"{id} already runs on {folder} as process {pid}. Stop it first, or use another directory with --data.");

    public void Dispose()
    {
        // If two processes started at the same time, both may get here. Only the one whose id is in the file deletes it.
        if (ReadPid(_path) == Environment.ProcessId.ToString(CultureInfo.InvariantCulture))
            File.Delete(_path);
        _hold.Dispose();
    }

    private static string ReadPid(string path)
    {
        try
        {
            using var file = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            return file.ReadToEnd().Trim();
        }
        catch (IOException)
        {
            return "?";
        }
    }

    private static string PathIn(string folder) => Path.Combine(folder, "node.pid");
}
