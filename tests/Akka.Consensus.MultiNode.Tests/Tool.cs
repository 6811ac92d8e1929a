using System.Diagnostics;
using System.Globalization;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>The exit code and output of a process.</summary>
public sealed record Ended(int ExitCode, string Output, string Error)
{
    public override string ToString() => $"exit code {ExitCode}\n{Output}\n{Error}";
}

/// <summary>The command-line tool, run as a user runs it: the built executable, in its own process.</summary>
public static class Tool
{
    /// <summary>A time to live short enough to wait for. A holder that stalls for ten seconds still keeps its command.</summary>
    public const string ShortTtl = "15s";

    /// <summary>For the environment of a command that must get its answer, however busy the machine is.</summary>
    public const string LongTimeout = $"{Cli.ClusterQuery.TimeoutVariable}=2m";

    /// <summary>How long to wait for a process that has minutes of work.</summary>
    public static readonly TimeSpan LongWork = TimeSpan.FromMinutes(8);

    public static string Executable { get; } = Find();

    /// <summary>Starts the tool; <see cref="EndAsync"/> reads its output. An empty timeout means the tool's default.</summary>
    public static Process Start(IEnumerable<string> arguments, string? folder = null, string? contacts = null, string timeout = "") =>
        Start(Executable, arguments, folder, contacts, timeout);

    /// <summary>Starts any program.</summary>
    public static Process Start(string program, IEnumerable<string> arguments, string? folder = null, string? contacts = null,
        string? timeout = null)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            WorkingDirectory = folder ?? Path.GetTempPath(),
        };
        if (timeout is not null)
            start.Environment[Cli.ClusterQuery.TimeoutVariable] = timeout;
        if (contacts is not null)
            start.Environment["AKKA_CONSENSUS_CONTACT"] = contacts;
        return Process.Start(start)!;
    }

    /// <summary>Runs the tool to completion: in this process, if the command only sends requests.</summary>
    /// <remarks>A test of signals, or of all that the process prints, calls <c>Start</c> instead.</remarks>
    public static Task<Ended> RunAsync(string[] arguments, string? folder = null, string? contacts = null, string timeout = "") =>
        InProcessTool.CanRun(arguments)
            ? InProcessTool.RunAsync(arguments, contacts, timeout)
            : EndAsync(Start(arguments, folder, contacts, timeout));

    /// <summary>Runs a command that starts its own cluster, and may take minutes.</summary>
    public static Task<Ended> RunLongAsync(IEnumerable<string> arguments) => EndAsync(Start(arguments), LongWork);

    /// <summary>Waits for a process to end, by default for <see cref="Patience"/>.</summary>
    public static async Task<Ended> EndAsync(Process process, TimeSpan? limit = null)
    {
        using var ended = process;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var patience = new CancellationTokenSource(limit ?? Patience);
        try
        {
            await process.WaitForExitAsync(patience.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{process.StartInfo.FileName} {string.Join(' ', process.StartInfo.ArgumentList)} did not end: "
                + $"{await AllOfAsync(output)} {await AllOfAsync(error)}");
        }

        return new Ended(process.ExitCode, await AllOfAsync(output), await AllOfAsync(error));

        // An output stream ends only when all processes that inherited it have exited.
        async Task<string> AllOfAsync(Task<string> reading)
        {
            try
            {
                return await reading.WaitAsync(Patience, CancellationToken.None);
            }
            catch (TimeoutException late)
            {
                throw new TimeoutException($"{process.StartInfo.FileName} {string.Join(' ', process.StartInfo.ArgumentList)} has left "
                    + "a process behind that keeps its output open", late);
            }
        }
    }

    /// <summary>Sends a signal as a shell does.</summary>
    public static void Signal(int process, string signal) => Signal(signal, [process]);

    /// <summary>Sends a signal to several processes at once.</summary>
    public static void Signal(string signal, IEnumerable<int> processes)
    {
        using var kill = Process.Start("kill", [$"-{signal}", .. processes.Select(p => p.ToString(CultureInfo.InvariantCulture))]);
        kill.WaitForExit();
    }

    private static string Find()
    {
        var configuration = AppContext.BaseDirectory.Contains($"{Path.DirectorySeparatorChar}Release{Path.DirectorySeparatorChar}",
            StringComparison.Ordinal)
            ? "Release"
            : "Debug";
        return ExecutableOf(Path.Combine(Repository.Root, "src", "Akka.Consensus.Cli", "bin", configuration, "net11.0",
            "akka-consensus.dll"));
    }
}
