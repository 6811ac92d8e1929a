namespace Akka.Consensus.Tests;

/// <summary>Handles paths and files in ways that also work on Windows.</summary>
internal static class Portable
{
    /// <summary>A text as a HOCON string. Every path needs this, because a backslash begins an escape sequence.</summary>
    public static string Quoted(string text) =>
        $"\"{text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Reads a file that is open for writing, which <see cref="File.ReadAllBytes"/> cannot do on Windows.</summary>
    public static byte[] ReadOpenFile(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var content = new byte[file.Length];
        file.ReadExactly(content);
        return content;
    }

    /// <summary>The executable that starts an assembly.</summary>
    public static string ExecutableOf(string assembly) => Path.ChangeExtension(assembly, OperatingSystem.IsWindows() ? "exe" : null);
}
