using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Cli;

/// <summary>The output of a command that prints until Ctrl+C, or until the reader of its pipe has ended.</summary>
internal static class EndlessOutput
{
    /// <returns>The exit code.</returns>
    public static async Task<int> WriteAsync(Func<LineWriter, Task> print, CancellationToken stop)
    {
        // Writes directly to the pipe. The console ignores the error when the reader has ended, but `tail | head` should end.
        using var pipe = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        await using var writer = new StreamWriter(pipe) { AutoFlush = true };

        // Not so in a file: a stream keeps its own position there, and would overwrite what others append.
        var output = pipe.CanSeek ? Terminal.Out : new LineWriter(writer);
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
