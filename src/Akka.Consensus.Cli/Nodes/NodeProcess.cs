using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Files;

namespace Akka.Consensus.Cli;

/// <summary>A node in its own process, whose output goes to its <c>node.log</c>.</summary>
internal sealed class NodeProcess : IDisposable
{
    // A node limits its own shutdown to a few seconds. This is for one that hangs, not for one that is slow.
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(20);

    private readonly Process _process;

    private NodeProcess(LocalNode node, Process process)
    {
        Node = node;
        _process = process;
        Ended = EndAsync();
    }

    public LocalNode Node { get; }

    public int Pid => _process.Id;

    /// <summary>Completes with the exit code when the process has ended.</summary>
    public Task<int> Ended { get; }

    // The node writes to the log itself, including the runtime's messages in a crash, and continues to do so after this process has ended.
    public static NodeProcess Start(LocalNode node, string command)
    {
        using var log = OwnFile.OpenInheritedToAppend(node.LogFile);
        var line = Self.Command(command, "--id", node.Id, "--data", node.Folder).ToList();

        // A shell redirects its output to the log, then becomes the node. On Windows the node does that: see NodeLog.Redirect.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo(line[0], line[1..]) { RedirectStandardInput = true }
            : new ProcessStartInfo("/bin/sh", ["-c", "log=$1; shift; exec \"$@\" </dev/null >>/dev/fd/$log 2>&1", "sh",
                log.DangerousGetHandle().ToString(CultureInfo.InvariantCulture), .. line]);

        // A local cluster has no TLS, whatever the environment of this shell says.
        foreach (var variable in TlsOptions.Variables)
            start.Environment.Remove(variable);
        start.Environment[NodeLog.Variable] = node.LogFile;
        return new NodeProcess(node, Process.Start(start)!);
    }

    /// <summary>Sends SIGKILL, without an orderly shutdown.</summary>
    public void Kill() => _process.Kill();

    public async Task StopAsync()
    {
        if (Ended.IsCompleted)
            return;

        if (OperatingSystem.IsWindows())
            await _process.StandardInput.WriteLineAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        else
            Signals.Send(Pid, Signals.Terminate);
        if (await Task.WhenAny(Ended, Task.Delay(StopPatience)) != Ended)
            Kill();

        await Ended;
    }

    public void Dispose() => _process.Dispose();

    private async Task<int> EndAsync()
    {
        await _process.WaitForExitAsync(CancellationToken.None);
        return _process.ExitCode;
    }
}
