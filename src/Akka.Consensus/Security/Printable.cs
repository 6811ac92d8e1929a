using System.Buffers;
using System.Globalization;
using System.Text;

namespace Akka.Consensus.Security;

/// <summary>
/// Makes text safe for a terminal or a log. Names, values and reasons come from applications and over the network. Unfiltered, they could
/// send commands to the terminal, hide or reverse text, or forge a line.
/// </summary>
internal static class Printable
{
    private const int ZeroWidthNonJoiner = 0x200C;
    private const int ZeroWidthJoiner = 0x200D;

    private static readonly SearchValues<char> Usual =
        SearchValues.Create([.. Enumerable.Range(' ', '~' - ' ' + 1).Select(c => (char)c)]);

    /// <summary>
    /// The text on one line. U+FFFD replaces each control or format character, line break, or half of a surrogate pair. A joiner stays
    /// after a character outside ASCII, because Persian, Sinhala and emoji are spelled with them.
    /// </summary>
    public static string Text(string text)
    {
        if (!text.AsSpan().ContainsAnyExcept(Usual))
            return text;
        var shown = new StringBuilder(text.Length);
        var mayJoin = false;
        foreach (var rune in text.EnumerateRunes())
        {
            shown.Append(IsShown(rune) || (mayJoin && rune.Value is ZeroWidthNonJoiner or ZeroWidthJoiner) ? rune : Rune.ReplacementChar);
            mayJoin = IsShown(rune) && !rune.IsAscii;
        }

        return shown.ToString();
    }

    /// <summary>A JSON text with \u escapes for the characters that <see cref="Text"/> may replace. Its meaning is unchanged.</summary>
    public static string Json(string json)
    {
        if (!json.AsSpan().ContainsAnyExcept(Usual))
            return json;
        var escaped = new StringBuilder(json.Length);
        foreach (var rune in json.EnumerateRunes())
        {
            var text = rune.ToString();
            if (IsShown(rune))
                escaped.Append(text);
            else
                escaped.AppendJoin("", text.Select(c => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}")));
        }

        return escaped.ToString();
    }

    // Format characters include those that override the text direction, and others that are invisible.
    private static bool IsShown(Rune rune) => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format
        or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse
        or UnicodeCategory.OtherNotAssigned);
}
