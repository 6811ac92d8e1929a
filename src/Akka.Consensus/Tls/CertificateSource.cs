using System.Text;
using System.Text.RegularExpressions;

namespace Akka.Consensus.Tls;

/// <summary>A setting with certificates or a key: the path of a file, or the content itself, as secret stores deliver it.</summary>
/// <remarks>Only this class reads such a value. No message shows it, unless it is clearly a path.</remarks>
/// <param name="value">The setting's value.</param>
/// <param name="name">The setting, as its user knows it.</param>
internal sealed partial class CertificateSource(string value, string name)
{
    private const string PemBegin = "-----BEGIN";

    private static readonly string[] Extensions = [".pem", ".crt", ".cer", ".der", ".key", ".pfx", ".p12"];

    /// <summary>Names the file or the setting, within a sentence.</summary>
    public string Place => IsPath ? $"'{value}'" : name;

    // A password that was put here by mistake is a valid relative path too, and the CLI makes that absolute.
    private bool IsPath => !IsContent(value) && (Path.Exists(value) || (value.AsSpan().IndexOfAny("=;@\n") < 0
        && (Extensions.Contains(Path.GetExtension(value), StringComparer.OrdinalIgnoreCase) || IsInOtherFolder)));

    private bool IsInOtherFolder => Path.GetDirectoryName(value) is [_, _, ..] folder && Directory.Exists(folder)
        && Path.GetFullPath(folder) != Environment.CurrentDirectory;

    /// <summary>Whether a value is PEM text, or a file in base64, and so no path.</summary>
    public static bool IsContent(string value) => value.Contains(PemBegin, StringComparison.Ordinal) || Base64File().IsMatch(value);

    /// <exception cref="ConsensusConfigurationException">There is no such file, or it is empty.</exception>
    public byte[] ReadBytes()
    {
        try
        {
            var bytes = !IsContent(value) ? File.ReadAllBytes(value)
                : value.Contains(PemBegin, StringComparison.Ordinal) ? Encoding.UTF8.GetBytes(value)
                : Convert.FromBase64String(Base64Of(value));
            return string.IsNullOrWhiteSpace(TextOf(bytes))
                ? throw Unusable("is empty. Check the secret or the command that provides it")
                : bytes;
        }
        catch (FormatException)
        {
            throw Unusable("is not valid base64. Check that it was not cut off");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Unusable(IsPath ? $"cannot be read: {failure.Message.TrimEnd('.')}"
                : "is neither PEM text nor the path of a file. It is not shown, because it may be a secret");
        }
    }

    /// <summary>Restores PEM whose line breaks were escaped, replaced or removed.</summary>
    /// <returns>Null if the content is binary.</returns>
    /// <exception cref="ConsensusConfigurationException">A block has no end.</exception>
    public string? PemOf(byte[] content)
    {
        var text = TextOf(content);
        if (!text.Contains(PemBegin, StringComparison.Ordinal))
            return null;
        var blocks = Block().Matches(text).Select(block => (Label: block.Groups["label"], Body: block.Groups["body"].Value)).ToList();
        return blocks.Count > 0
            ? string.Concat(blocks.Select(b => $"{PemBegin} {b.Label}-----\n{Base64Of(b.Body)}\n-----END {b.Label}-----\n"))
            : throw Unusable("has no complete PEM block. Check that it was not cut off at a line break");
    }

    /// <param name="why">Completes a sentence about the file or the value, without its period.</param>
    public ConsensusConfigurationException Unusable(string why) =>
        new($"{(IsPath ? $"The file '{value}' ({name})" : $"The value of {name}")} {why.ReplaceLineEndings(" ")}.");

    // System.Text.Json escapes a plus sign.
    private static string Base64Of(string text) => Noise().Replace(text.Replace(@"\u002B", "+", StringComparison.OrdinalIgnoreCase), "");

    // A file from Windows may be UTF-16.
    private static string TextOf(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content));
        return reader.ReadToEnd();
    }

    [GeneratedRegex("-----BEGIN (?<label>[A-Z0-9 ]+)-----(?<body>.*?)-----END \\k<label>-----", RegexOptions.Singleline)]
    private static partial Regex Block();

    // Line breaks in any form, quotation marks, and the backslash that JSON may put before a slash.
    [GeneratedRegex("""\\+[nrt]|[\s\\"']""")]
    private static partial Regex Noise();

    // DER and PKCS#12 begin with a sequence, and PEM with dashes.
    [GeneratedRegex("""^[\s"']*(MI[GHI]|LS0tLS1)[A-Za-z0-9+/=\s\\]{100,}["'\s]*$""")]
    private static partial Regex Base64File();
}
