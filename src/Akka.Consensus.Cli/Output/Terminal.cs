#pragma warning disable RS0030 // the one place that may

namespace Akka.Consensus.Cli;

/// <summary>Standard output, standard error and standard input.</summary>
internal static class Terminal
{
    public static LineWriter Out { get; } = new(Console.Out);

    public static LineWriter Error { get; } = new(Console.Error);

    /// <summary>The next line of standard input; null at its end.</summary>
    public static string? ReadLine() => Console.ReadLine();

    /// <summary>Whether the output goes to a file or a pipe.</summary>
    public static bool IsRedirected => Console.IsOutputRedirected;
}
