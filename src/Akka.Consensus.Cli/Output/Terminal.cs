#pragma warning disable RS0030 // the one place that may

using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Cli;

/// <summary>Standard output, standard error and standard input.</summary>
internal static class Terminal
{
    public static LineWriter Out { get; } = new(Console.Out);

    public static LineWriter Error { get; } = new(Console.Error);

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

    /// <summary>Whether the output goes to a file or a pipe.</summary>
    public static bool IsRedirected => Console.IsOutputRedirected;
}
