using System.Globalization;
using System.Text;
using Akka.Consensus.Files;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Seats;

/// <summary>
/// The files that prove that a seat's holder has exited. Each process locks one, and writes the file's identity into it. Whoever can lock
/// that very file later need not wait for the seat. A copy has another identity, and proves nothing. Not thread-safe.
/// </summary>
internal sealed class ProcessFiles : IDisposable
{
    private const string Extension = ".lock";
    private const int MaxLength = 4096;

    // A process writes its file, and takes its seat, much sooner. Other processes may still need the proof until then.
    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private readonly HashSet<long> _exited = [];
    private (string Path, SafeFileHandle Handle)? _own;

    /// <param name="dataDirectory">If it cannot be written to, as in many containers, a temporary folder takes its place.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="process">This process.</param>
    public ProcessFiles(string dataDirectory, string group, long process)
    {
        var name = $"seats-{Uri.EscapeDataString(group)}";
        Folder = Path.GetFullPath(Path.Combine(dataDirectory, name));
        var temporary = Path.Combine(Path.GetTempPath(), $"akka-consensus-{Uri.EscapeDataString(Environment.UserName)}-{name}");
        if (!TryLock(Folder, process, isShared: false) && TryLock(temporary, process, isShared: true))
            Folder = temporary;
    }

    /// <summary>Has these files, and a folder for each seat that was held on this host. It may not exist.</summary>
    public string Folder { get; }

    /// <summary>The processes that are proven to have exited, of these and of those that were asked for before.</summary>
    public IReadOnlySet<long> FindExited(IEnumerable<long> processes)
    {
        if (_own is not null)
            _exited.UnionWith([.. processes.Except(_exited).Where(process => HasExited(PathOf(Folder, process)))]);
        return _exited.ToHashSet();
    }

    /// <summary>Deletes the files of the exited processes that hold no seat.</summary>
    public void Sweep(IEnumerable<long> holders) => Try(() =>
    {
        var kept = holders.Select(process => PathOf(Folder, process));
        foreach (var path in Directory.GetFiles(Folder, $"*{Extension}").Except(kept))
        {
            if (HasExited(path) || (DateTime.UtcNow - File.GetLastWriteTimeUtc(path) > Retention && IsUnlocked(path, _ => true)))
                File.Delete(path);
        }

        return true;
    });

    /// <summary>Deletes this process's file, whose proof nobody needs after a release.</summary>
    public void Delete() => Try(() =>
    {
        if (_own is { } own)
            File.Delete(own.Path);
        return true;
    });

    /// <summary>Call this only when the hold has ended.</summary>
    public void Dispose()
    {
        if (_own is { } own)
            OwnFile.Close(own.Handle);
    }

    private static string PathOf(string folder, long process) =>
        Path.Combine(folder, process.ToString("x16", CultureInfo.InvariantCulture) + Extension);

    /// <summary>Null where a free lock proves nothing, as on a network file system.</summary>
    private static byte[]? IdentityOf(SafeFileHandle file, string path)
    {
        var identity = OperatingSystem.IsLinux() ? FileIdentity.Of(file)
            : path.StartsWith(@"\\", StringComparison.Ordinal) || new DriveInfo(path).DriveType != DriveType.Fixed ? null
            : $"{Environment.MachineName}/{File.GetCreationTimeUtc(file).Ticks}/{path}";
        return identity is null ? null : Encoding.UTF8.GetBytes($"{identity}/{Path.GetFileName(path)}");
    }

    private static bool HasExited(string path) => IsUnlocked(path, file =>
    {
        var content = new byte[MaxLength];
        return IdentityOf(file, path)?.AsSpan().SequenceEqual(content.AsSpan(0, RandomAccess.Read(file, content, 0))) == true;
    });

    private static bool IsUnlocked(string path, Func<SafeFileHandle, bool> and) => File.Exists(path) && Try(() =>
    {
        var file = OwnFile.OpenLocked(path);
        try
        {
            return and(file);
        }
        finally
        {
            OwnFile.Close(file);
        }
    });

    private static bool Try(Func<bool> use)
    {
        try
        {
            return use();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>The file gets its name only when it is locked, so that no other process locks it first.</summary>
    private bool TryLock(string folder, long process, bool isShared) => Try(() =>
    {
        PrivateAccess.CreateFolder(folder);
        if (isShared && (PrivateAccess.IsOpenToOthers(folder) || OwnFile.IsLink(folder)))
            return false;
        var path = PathOf(folder, process);
        var handle = OwnFile.OpenLocked($"{path}.new");
        try
        {
            RandomAccess.Write(handle, IdentityOf(handle, path) ?? [], 0);
            File.Move($"{path}.new", path, overwrite: true);
            _own = (path, handle);
            return true;
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    });
}
