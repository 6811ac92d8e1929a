using System.Text;
using System.Text.Unicode;

namespace Akka.Consensus.Cli;

/// <summary>The values of maps and registers, as commands take and show them.</summary>
internal static class StoredValue
{
    public const string ArgumentHelp = "Text is stored as UTF-8, and - reads the bytes from standard input.";

    // More than any value may have, also in Base64. The library then names the exact limit.
    private const int MaxInput = 1 << 20;

    /// <summary>The bytes that an argument stands for.</summary>
    public static byte[] Read(string argument, bool isBase64 = false)
    {
        // The runtime has already replaced each byte of an argument that is not UTF-8.
        if (argument.Contains('\uFFFD', StringComparison.Ordinal))
            throw Refusal("VALUE has bytes that are not UTF-8, or U+FFFD. Give - as VALUE, and pass the bytes on standard input.");
        var bytes = argument == "-" ? ReadInput() : Encoding.UTF8.GetBytes(argument);
        try
        {
            return isBase64 ? Convert.FromBase64String(Encoding.UTF8.GetString(bytes)) : bytes;
        }
        catch (FormatException)
        {
            throw Refusal("VALUE is not Base64.");
        }
    }

    /// <summary>The value as text; null if it is not UTF-8.</summary>
    public static string? ExactTextOf(ReadOnlySpan<byte> value) => Utf8.IsValid(value) ? Encoding.UTF8.GetString(value) : null;

    public static string TextOf(ReadOnlySpan<byte> value) => ExactTextOf(value) ?? $"({value.Length} bytes that are not text: see --json)";

    private static byte[] ReadInput()
    {
        using var input = Terminal.OpenInput();
        var buffer = new byte[MaxInput];
        var length = input.ReadAtLeast(buffer, MaxInput, throwOnEndOfStream: false);
        return length < MaxInput ? buffer[..length] : throw Refusal("Standard input is too long for a value. See --help for the limit.");
    }

    private static CliException Refusal(string message) => new(message, ExitCodes.Usage);
}
