using System.Runtime.Versioning;
using Akka.Consensus.Files;

namespace Akka.Consensus.Cli;

/// <summary>Keeps other users out of a node's files.</summary>
internal static class Permissions
{
    private static readonly string[] SecretKeys = ["password", "operator-secret", "group-key", "PRIVATE KEY"];

    /// <summary>Makes the node's folder private. Files elsewhere may be shared on purpose, so they only cause a warning.</summary>
    /// <exception cref="CliException">Another user may have written the configuration in the folder.</exception>
    public static void Check(string folder, IEnumerable<string> files)
    {
        if (OperatingSystem.IsWindows())
            return;
        var isPrivate = TryMakePrivate(folder);
        if (!isPrivate)
            Failures.Warn($"{folder} is accessible to other users, and contains the journal. Use a directory that only this user owns.");
        foreach (var file in files.Where(PrivateAccess.IsOpenToOthers))
        {
            if (IsOf(folder, file) && (File.GetUnixFileMode(file) & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) != 0)
                throw new CliException($"Other users can change {file}. Check its content, and run chmod 600 '{file}'.", ExitCodes.Usage);
            if (IsOf(folder, file) ? !isPrivate : HoldsSecret(file))
                Failures.Warn($"{file} is accessible to other users, and may contain a secret. Run chmod 600 '{file}'.");
        }
    }

    /// <summary>Skips a folder that all users share, such as /tmp, or that another user owns, such as the root of a volume.</summary>
    [UnsupportedOSPlatform("windows")]
    private static bool TryMakePrivate(string folder)
    {
        if (!PrivateAccess.IsOpenToOthers(folder))
            return true;
        if (File.GetUnixFileMode(folder).HasFlag(UnixFileMode.StickyBit))
            return false;
        try
        {
            File.SetUnixFileMode(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            Failures.Warn($"{folder} was accessible to other users. It contains the journal, so its mode is now 700.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }

        return !PrivateAccess.IsOpenToOthers(folder); // some file systems ignore the mode
    }

    private static bool IsOf(string folder, string file) => Path.GetDirectoryName(Path.GetFullPath(file)) == folder;

    private static bool HoldsSecret(string file) => File.ReadLines(file)
        .Any(line => !line.TrimStart().StartsWith('#') && SecretKeys.Any(key => line.Contains(key, StringComparison.OrdinalIgnoreCase)));
}
