using System.Diagnostics;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>
/// A background process of a test, such as a node. Its output is read continuously, so it never blocks on a full pipe. For commands that a
/// test drives line by line, use <see cref="Tool.Start(IEnumerable{string}, string?, string?, string)"/>.
/// </summary>
public sealed class LoggedProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly List<string> _lines = [];
    private readonly Task _reading;

    private LoggedProcess(Process process)
    {
        _process = process;
        _reading = Task.WhenAll(ReadAsync(process.StandardOutput), ReadAsync(process.StandardError));
        AppDomain.CurrentDomain.ProcessExit += EndWithTests;
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>When the process exited, in UTC; null while it runs.</summary>
    public DateTime? ExitTime => _process.HasExited ? _process.ExitTime.ToUniversalTime() : null;

    /// <summary>The CPU time that the process has used.</summary>
    public TimeSpan ProcessorTime => _process.TotalProcessorTime;

    /// <summary>The lines of standard output and standard error so far.</summary>
    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_lines)
                return [.. _lines];
        }
    }

    /// <summary>Starts any program.</summary>
    public static LoggedProcess Start(string program, params IEnumerable<string> arguments) => new(Tool.Start(program, arguments));

    /// <summary>Starts <c>akka-consensus node</c>.</summary>
    public static LoggedProcess StartNode(string id, string data, params IEnumerable<string> configs) =>
        Start(Tool.Executable, ["node", "--id", id, "--data", data, .. configs.SelectMany(c => new[] { "--config", c })]);

    /// <summary>Waits for a line that contains the given text.</summary>
    /// <returns>The line.</returns>
    /// <exception cref="InvalidOperationException">The process exited without printing it.</exception>
    public async Task<string> SaidAsync(string words)
    {
        string? line = null;
        await UntilAsync(() =>
        {
            var isOver = _reading.IsCompleted;
            line = Lines.FirstOrDefault(l => l.Contains(words, StringComparison.Ordinal));
            if (line is null && isOver)
                throw new InvalidOperationException($"it ended without '{words}': {this}");
            return line is not null;
        }, () => $"{this}");
        return line!;
    }

    /// <summary>Writes a line to standard input.</summary>
    public Task WriteLineAsync(string line) => _process.StandardInput.WriteLineAsync(line);

    /// <summary>Sends a signal as a shell does.</summary>
    public void Signal(string signal) => Tool.Signal(Id, signal);

    /// <summary>Waits until the process has exited.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> EndAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        await _process.WaitForExitAsync(patience.Token);
        await _reading.WaitAsync(patience.Token);
        return _process.ExitCode;
    }

    /// <summary>Kills the process with SIGKILL, if it still runs, and waits until it has exited.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= EndWithTests;
        await KillAsync();
        _process.Dispose();
    }

    public override string ToString() => string.Join('\n', Lines.TakeLast(50).Prepend(string.Join(' ', _process.StartInfo.ArgumentList)));

    private void EndWithTests(object? sender, EventArgs e) => _process.Kill(entireProcessTree: true);

    private async Task ReadAsync(StreamReader output)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            lock (_lines)
                _lines.Add(line);
        }
    }
}
