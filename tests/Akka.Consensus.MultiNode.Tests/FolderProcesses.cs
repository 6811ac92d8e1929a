using System.Diagnostics;
using System.Globalization;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Finds and ends the processes of a test's folder, whichever process has started them.</summary>
internal static class FolderProcesses
{
    /// <summary>
    /// The processes that were started for a folder or a subfolder. This does not use <c>node.pid</c>: after a kill, that id is stale or
    /// belongs to another process.
    /// </summary>
    public static List<int> On(string folder) =>
    [
        .. Directory.EnumerateDirectories("/proc")
            .Select(p => int.TryParse(Path.GetFileName(p), CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Where(id => id > 0 && ArgumentsOf(id).Any(a => $"{a}/".StartsWith($"{folder}/", StringComparison.Ordinal))),
    ];

    private static string[] ArgumentsOf(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/cmdline").Split('\0');
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Kills a process with SIGKILL, and waits until it has exited.</summary>
    public static async Task KillAsync(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            process.Kill();
            await process.WaitForExitAsync().WaitAsync(Patience);
        }
        catch (ArgumentException)
        {
            // It has already exited.
        }
    }
}
