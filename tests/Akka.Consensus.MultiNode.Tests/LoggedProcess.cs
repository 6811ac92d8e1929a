using System.Diagnostics;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>
/// A process that runs beside a test, such as a node. All that it says is read as it comes, so that it never waits for a reader. Commands
/// that a test talks to line by line are started by <see cref="Tool.Start(IEnumerable{string}, string?, string?, string)"/>.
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

    /// <summary>How much of the processors it has used.</summary>
    public TimeSpan ProcessorTime => _process.TotalProcessorTime;

    /// <summary>What it has said, on both outputs.</summary>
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

    /// <summary>Waits until it has said a line with these words.</summary>
    /// <returns>The line.</returns>
    /// <exception cref="InvalidOperationException">It has ended without them.</exception>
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

    /// <summary>Says a line to it.</summary>
    public Task WriteLineAsync(string line) => _process.StandardInput.WriteLineAsync(line);

    /// <summary>Sends a signal as a shell does.</summary>
    public void Signal(string signal) => Tool.Signal(Id, signal);

    /// <summary>Waits until it has ended.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> EndAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        await _process.WaitForExitAsync(patience.Token);
        await _reading.WaitAsync(patience.Token);
        return _process.ExitCode;
    }

    /// <summary>Ends it with SIGKILL, if it has not ended, and waits until it is gone.</summary>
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
