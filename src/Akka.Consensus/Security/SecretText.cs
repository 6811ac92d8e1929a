using System.Text.RegularExpressions;

namespace Akka.Consensus.Security;

/// <summary>Recognizes secrets by their form, wherever a mistake has put them. Each configuration error passes through here.</summary>
internal static partial class SecretText
{
    public const string Hidden = "***";

    /// <summary>The length below which no group key or operator secret is accepted.</summary>
    public const int MinLength = 16;

    private const int MaxNameLength = 40;

    // Each part of a key that the line breaks of PEM, or a separator of some parser, may leave alone.
    private const string LongBase64 = "[A-Za-z0-9+/]{40,}={0,2}";

    // Its end may be missing. A message puts a value into single quotation marks.
    private const string PemKey = @"-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[^']*?(-----END [A-Z0-9 ]*-----|(?=')|\z)";
    private const string OptionPassword = """(?<=\b(?i:password|pwd)\s*=\s*)("[^"]*"|'[^']*'|[^;'\s]+)""";

    // As a path, a URL loses one of its slashes.
    private const string UrlPassword = @"(?<=:/{1,2}[^\s/:@]*:)\S+(?=@)";

    // What "openssl rand -base64 32" prints, and a whole PKCS#12, DER or PEM file in base64.
    private const string WholeBase64 = @"^\s*([A-Za-z0-9+/]{43}=|(MI[GHI]|LS0tLS1)[A-Za-z0-9+/=\s]{100,})\s*$";

    /// <summary>The text without private keys, passwords of connection strings and URLs, and random base64.</summary>
    public static string Hide(string text) =>
        Base64Run().Replace(Secret().Replace(text, Hidden), run => IsRandom(run.Value) ? Hidden : run.Value);

    /// <summary>Whether a setting's value has a form that only a secret has.</summary>
    public static bool IsIn(string value) => Secret().IsMatch(value) || Encoded().IsMatch(value);

    /// <summary>Whether a text has the password of a connection string or of a URL.</summary>
    public static bool HasPassword(string text) => Password().IsMatch(text);

    /// <summary>What a message shows of a value that should be a switch, a number or a duration. None of these is long.</summary>
    public static string OfShortValue(string? value) => value?.Length >= MinLength ? Hidden : value ?? "";

    /// <summary>What a message shows of a setting's path. A parser takes the rest of an unquoted secret for the next name.</summary>
    public static string OfName(string path) => string.Join('.', path.Split('.').Select(name => IsName(name) ? name : Hidden));

    // Two fifths of random base64 are capitals. A path has far fewer, and hexadecimal digits have one case.
    private static bool IsRandom(string run) =>
        run.EndsWith('=') || (run.Count(char.IsAsciiLetterUpper) * 5 >= run.Length && run.Any(char.IsAsciiLetterLower));

    private static bool IsName(string name) => name.Length <= MaxNameLength && Words().IsMatch(name);

    [GeneratedRegex($"{PemKey}|{OptionPassword}|{UrlPassword}")]
    private static partial Regex Secret();

    [GeneratedRegex($"{OptionPassword}|{UrlPassword}")]
    private static partial Regex Password();

    [GeneratedRegex(WholeBase64)]
    private static partial Regex Encoded();

    [GeneratedRegex(LongBase64)]
    private static partial Regex Base64Run();

    // Words in any usual style, each of which may end with a small number.
    [GeneratedRegex("""^(?>([A-Z]?[a-z]{2,}|Id|In|To|(?<![A-Za-z0-9])([A-Z]+|[a-z]|[0-9]{1,2})(?![A-Za-z]))[0-9]{0,2}|[-_:" ])*$""")]
    private static partial Regex Words();
}
