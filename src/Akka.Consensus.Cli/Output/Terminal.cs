#pragma warning disable RS0030 // the one place that may

using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Cli;

/// <summary>Standard output, standard error and standard input, and the variables that choose a command's cluster.</summary>
internal static class Terminal
{
    // Console.Out makes a system call for every 256 characters.
    private static readonly LineWriter StandardOut = new(TextWriter.Synchronized(
        new StreamWriter(Console.OpenStandardOutput(), Console.Out.Encoding, LineWriter.BlockLength) { AutoFlush = true }));

    private static readonly LineWriter StandardError = new(Console.Error);
    private static readonly AsyncLocal<Replacement?> Replaced = new();

    public static LineWriter Out => Replaced.Value?.Out ?? StandardOut;

    public static LineWriter Error => Replaced.Value?.Error ?? StandardError;

    /// <summary>An environment variable; null if it is not set.</summary>
    public static string? Variable(string name) =>
        Replaced.Value is { } replaced ? replaced.Variables.GetValueOrDefault(name) : Environment.GetEnvironmentVariable(name);

    /// <summary>Gives the calling asynchronous flow its own lines and variables, so that several commands can share a process.</summary>
    public static void Replace(TextWriter output, TextWriter error, IReadOnlyDictionary<string, string?> variables) =>
        Replaced.Value = new Replacement(new LineWriter(output), new LineWriter(error), variables);

    /// <summary>The next line of standard input; null at its end.</summary>
    public static string? ReadLine() => Console.ReadLine();

    /// <summary>Standard input, as bytes.</summary>
    public static Stream OpenInput() => Console.OpenStandardInput();

    /// <summary>Standard output, as bytes. Unlike the console's stream, it reports that the reader of a pipe has ended.</summary>
    public static Stream OpenOutput()
    {
        var pipe = new FileStream(OperatingSystem.IsWindows() ? Windows.StandardOutput() : new SafeFileHandle(1, ownsHandle: false),
            FileAccess.Write, bufferSize: 0);
        if (!pipe.CanSeek)
            return pipe;

        // Not so in a file: a stream keeps its own position there, and would overwrite what others append.
        pipe.Dispose();
        return Console.OpenStandardOutput();
    }

    /// <summary>Writes a stored value. A file or a pipe gets exactly its bytes, and a terminal only what is safe to show.</summary>
    public static void WriteValue(ReadOnlySpan<byte> value)
    {
        if (Replaced.Value is null && IsRedirected)
        {
            using var output = OpenOutput();
            output.Write(value);
        }
        else
        {
            Out.Lines(StoredValue.TextOf(value).ReplaceLineEndings("\n").TrimEnd('\n').Replace('\t', ' ').Split('\n'));
        }
    }

    /// <summary>Whether the output goes to a file or a pipe.</summary>
    public static bool IsRedirected => Console.IsOutputRedirected;

    private sealed record Replacement(LineWriter Out, LineWriter Error, IReadOnlyDictionary<string, string?> Variables);
}
