using Akka.Consensus.Locks.Witness;

namespace Akka.Consensus.Tests;

/// <summary>Finds the files that Windows would refuse to delete, so that a test which leaves one open fails on Linux too.</summary>
internal static class OpenFiles
{
    /// <summary>The open files in a folder and its subfolders. Empty on macOS.</summary>
    public static List<string> Below(string folder)
    {
        if (OperatingSystem.IsWindows())
            return [.. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Where(IsInUse)];
        if (!OperatingSystem.IsLinux())
            return [];

        // Only on Linux does a process keep the file of its session open until it exits.
        var ofSession = Path.GetExtension(SessionFile.NewPath(folder));
        return [.. new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos().Select(descriptor => descriptor.LinkTarget ?? "")
            .Where(file => file.StartsWith($"{folder}/", StringComparison.Ordinal) && !file.Contains(ofSession, StringComparison.Ordinal))
            .Distinct()];
    }

    private static bool IsInUse(string file)
    {
        try
        {
            File.OpenHandle(file, share: FileShare.None).Dispose();
            return false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }
}
