using System.Text;

namespace Akka.Consensus.Files;

/// <summary>Creates folders and files that only their owner can access, because they contain journals and sometimes passwords.</summary>
/// <remarks>On Windows a file has the permissions of its folder; nothing is changed or checked.</remarks>
internal static class PrivateAccess
{
    private const UnixFileMode OwnerFolder = OwnerFile | UnixFileMode.UserExecute;
    private const UnixFileMode OwnerFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Creates a folder and its missing parents. An existing folder is not changed.</summary>
    public static void CreateFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, OwnerFolder);
    }

    /// <summary>Creates a file and opens it for writing.</summary>
    /// <exception cref="IOException">The path exists, perhaps as a link, or the file cannot be created.</exception>
    public static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = OwnerFile;
        return new FileStream(path, options);
    }

    /// <summary>Replaces a file with this text. A reader sees either the old or the new file, also after a power failure.</summary>
    public static void Write(string path, string text)
    {
        var making = $"{path}.new";
        File.Delete(making);
        using (var file = Create(making))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
            DiskSync.File(file);
        }

        DiskSync.Move(making, path);
    }

    /// <summary>Whether anyone but the owner can read, write or enter the path. False if it does not exist.</summary>
    public static bool IsOpenToOthers(string path) =>
        !OperatingSystem.IsWindows() && Path.Exists(path) && (File.GetUnixFileMode(path) & Others) != 0;
}
