using System.Security.Cryptography;
using System.Text;

namespace Akka.Consensus.WebConsole;

/// <summary>The style sheet and the script, and the content policy that allows only them.</summary>
internal static class Assets
{
    private const string StyleFile = "console.css";

    // A browser changes the line endings before it computes the hash.
    private static readonly string Style = Read(StyleFile).ReplaceLineEndings("\n");

    public static IReadOnlyList<(string File, string Type, string Text)> All { get; } =
        [(StyleFile, "text/css", Style), ("console.js", "text/javascript", Read("console.js"))];

    public static string Policy { get; } = $"default-src 'none'; script-src 'self'; style-src 'self' {HashOf(Style)}; connect-src 'self'; "
        + "img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    /// <summary>For the head of a page.</summary>
    public static Html Linked => $"""<link rel="stylesheet" href="{StyleFile}"><script src="console.js" defer></script>""";

    /// <summary>For the head of a page that needs no script, and must make no further request.</summary>
    public static Html Inline
    {
        get
        {
            var markup = Html.None;
            markup.AppendLiteral($"<style>{Style}</style>");
            return markup;
        }
    }

    /// <summary>Allows an inline style or script in a content policy.</summary>
    public static string HashOf(string text) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";

    private static string Read(string file)
    {
        using var reader = new StreamReader(typeof(Assets).Assembly.GetManifestResourceStream(file)!);
        return reader.ReadToEnd();
    }
}
