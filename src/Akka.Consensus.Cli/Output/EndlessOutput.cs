namespace Akka.Consensus.Cli;

/// <summary>The output of a command that prints until Ctrl+C, or until the reader of its pipe has ended.</summary>
internal static class EndlessOutput
{
    /// <returns>The exit code.</returns>
    public static async Task<int> WriteAsync(Func<LineWriter, Task> print, CancellationToken stop)
    {
        // The console ignores the error when the reader has ended, but `tail | head` should end.
        await using var writer = Terminal.IsRedirected ? new StreamWriter(Terminal.OpenOutput()) { AutoFlush = true } : null;
        var output = writer is null ? Terminal.Out : new LineWriter(writer);
        try
        {
            await print(output);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Ctrl+C is the normal end.
        }
        catch (IOException)
        {
            // The reader of the pipe has ended.
        }

        return ExitCodes.Success;
    }
}
