using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json;
using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

internal enum Signal
{
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

/// <summary>One incarnation of a member, and what it has recorded. Its other output goes to the member's log. Thread-safe.</summary>
internal sealed class MemberProcess : IDisposable
{
    private readonly Process _process;
    private readonly ConcurrentQueue<Record> _records = [];
    private volatile bool _wasStopped;

    public MemberProcess(Layout layout, int index, Network network, string folder)
    {
        Index = index;

        // Without the trap, a write beyond the limit on the file size would kill the process instead of failing.
        string[] arguments =
        [
            "netns", "exec", network.NamespaceOf(index), "sh", "-c", "trap '' XFSZ; exec \"$@\" 2>&1", "sh",
            .. layout.HasSeats || layout.Replicas.Contains(index)
                ? [Executable, Member.Command, $"{index}", JsonSerializer.Serialize(layout)]
                : StandaloneVoters.CommandOf(index),
        ];
        _process = Process.Start(new ProcessStartInfo("ip", arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        Exit = Task.Factory.StartNew(() => Read(Path.Combine(folder, $"{index}.log")), TaskCreationOptions.LongRunning);
    }

    public static string Executable => Path.Combine(AppContext.BaseDirectory, "akka-consensus-chaos");

    public int Index { get; }

    public double StartedAt { get; } = Record.Now;

    public int Id => _process.Id;

    /// <summary>Completes with the time of the exit.</summary>
    public Task<double> Exit { get; }

    public double? ExitedAt => Exit.IsCompleted ? Exit.Result : null;

    public int? ExitCode => Exit.IsCompleted ? _process.ExitCode : null;

    /// <summary>Whether it has exited, although the driver has neither killed nor terminated it.</summary>
    public bool IsLost => Exit.IsCompleted && !_wasStopped;

    public bool IsReady => !Exit.IsCompleted && Recorded<View>().LastOrDefault() is { IsReady: true };

    /// <summary>Whether <see cref="Signal.Stop"/> has reached all threads.</summary>
    public bool IsPaused => AllThreads(status => status.Contains("State:\tT", StringComparison.Ordinal));

    /// <summary>Whether strace has attached to all threads.</summary>
    public bool IsTraced => AllThreads(status => !status.Contains("TracerPid:\t0\n", StringComparison.Ordinal));

    public IEnumerable<T> Recorded<T>() => _records.OfType<T>();

    /// <summary>Whether a socket listens on the member's address.</summary>
    public bool IsListening()
    {
        const string Listening = "0A";
        var host = $"{BitConverter.ToUInt32(IPAddress.Parse(Layout.HostOf(Index)).GetAddressBytes()):X8}:";
        try
        {
            return Directory.EnumerateFiles($"/proc/{Id}/net", "tcp*").SelectMany(File.ReadLines)
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Any(socket => socket is [_, var local, _, Listening, ..] && local.Contains(host, StringComparison.Ordinal));
        }
        catch (IOException)
        {
            // The process has exited.
            return false;
        }
    }

    public void Send(Signal signal)
    {
        if (Exit.IsCompleted)
            return;
        _wasStopped |= signal is Signal.Kill or Signal.Terminate;
        _ = Kill(Id, signal);
    }

    public void Command(string line)
    {
        try
        {
            lock (_records)
                _process.StandardInput.WriteLine(line);
        }
        catch (IOException)
        {
            // The process has exited, which the oracles judge.
        }
    }

    public void Dispose() => _process.Dispose();

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, Signal signal);

    private bool AllThreads(Func<string, bool> hasStatus)
    {
        try
        {
            return Directory.EnumerateDirectories($"/proc/{Id}/task").All(thread => hasStatus(File.ReadAllText($"{thread}/status")));
        }
        catch (IOException)
        {
            // The process or a thread has exited.
            return false;
        }
    }

    private double Read(string path)
    {
        using var log = new StreamWriter(path, append: true) { AutoFlush = true };
        while (_process.StandardOutput.ReadLine() is { } line)
        {
            // A kill can truncate the last line.
            if (line.StartsWith(Record.LineStart, StringComparison.Ordinal) && line.EndsWith('}'))
                _records.Enqueue(JsonSerializer.Deserialize<Record>(line)!);
            else
                log.WriteLine(line);
        }

        _process.WaitForExit();
        log.WriteLine($"{DateTime.Now:HH:mm:ss.fff} The process exited with the code {_process.ExitCode}.");
        return Record.Now;
    }
}
