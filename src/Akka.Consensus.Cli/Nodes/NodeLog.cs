using System.Runtime.Versioning;
using Akka.Consensus.Files;

namespace Akka.Consensus.Cli;

/// <summary>
/// Limits the size of a local node's log. `up` redirects the node's output to <c>node.log</c>. The node limits the file itself, because it
/// may outlive `up`. When the file is too long, its content replaces that of <c>node.log.1</c>, and it starts again empty. A line that is
/// written at that moment may be lost.
/// </summary>
internal static class NodeLog
{
    /// <summary>The maximum length of a log in bytes. With the previous part, a node's logs take about twice as much.</summary>
    public const long Longest = 16 << 20;

    /// <summary>The environment variable in which `up` tells a node the path of its log.</summary>
    public const string Variable = "AKKA_CONSENSUS_LOG";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The log of this process, if it is a node of a local cluster; otherwise null.</summary>
    public static string? Own => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } log ? log : null;

    /// <summary>Sends the output of a local cluster's node to its log.</summary>
    [SupportedOSPlatform("windows")]
    public static void Redirect()
    {
        if (Own is { } log)
            Windows.AppendOutputTo(log);
    }

    /// <summary>Checks this node's log periodically until it is stopped. Does nothing if the node does not write to such a file.</summary>
    public static async Task BoundAsync(CancellationToken stop)
    {
        if (Own is not { } log)
            return;
        using var timer = new PeriodicTimer(Interval);
        do
            Bound(log);
        while (await timer.WaitForNextTickAsync(stop));
    }

    /// <summary>Moves the content of a log that is too long.</summary>
    public static void Bound(string path)
    {
        try
        {
            if (new FileInfo(path) is not { Exists: true, Length: > Longest })
                return;
            using var log = new FileStream(OwnFile.Open(path), FileAccess.ReadWrite);
            using var former = new FileStream(OwnFile.Open(path + ".1"), FileAccess.ReadWrite);
            former.SetLength(0);
            log.CopyTo(former);
            log.SetLength(0);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Failures.Warn($"{path} cannot be rotated: {failure.Message}");
        }
    }
}
