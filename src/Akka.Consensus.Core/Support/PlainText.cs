using System.Text;

namespace Akka.Consensus.Core.Support;

/// <summary>
/// Checks texts before they enter a command, an answer or a message: they must be valid UTF-16. A serializer replaces a lone surrogate by
/// another character. So a text with one would differ between a node that read it from bytes and a node that did not. Thread-safe.
/// </summary>
internal static class PlainText
{
    /// <summary>Whether a text is valid UTF-16: every surrogate is part of a pair.</summary>
    public static bool IsValid(string text) => FirstLoneSurrogate(text) < 0;

    /// <summary>Whether a text is valid UTF-16 and has at most this number of characters.</summary>
    public static bool IsValid(string text, int maxLength) => text.Length <= maxLength && IsValid(text);

    /// <summary>
    /// Shortens a text to a number of characters, and replaces lone surrogates. A valid text that is short enough stays as it is. For
    /// unchecked texts that are shown to people, such as the message of an exception.
    /// </summary>
    public static string Shorten(string text, int maxLength)
    {
        if (IsValid(text, maxLength))
            return text;
        var shortened = new StringBuilder(maxLength);
        foreach (var rune in text.EnumerateRunes())
        {
            if (shortened.Length + rune.Utf16SequenceLength > maxLength)
                break;
            shortened.Append(rune);
        }

        return shortened.ToString();
    }

    /// <summary>Throws if a text is not valid UTF-16, or is too long. Null is allowed.</summary>
    /// <exception cref="ArgumentException">The text is not valid UTF-16, or too long.</exception>
    public static void Require(string? text, int maxLength, string parameter)
    {
        if (text is null)
            return;
        if (text.Length > maxLength)
            throw new ArgumentException($"The text has {text.Length} characters, but the limit is {maxLength}.", parameter);
        if (FirstLoneSurrogate(text) is >= 0 and var at)
            throw new ArgumentException($"The text is not valid UTF-16. The character at index {at} is an unpaired surrogate.", parameter);
    }

    private static int FirstLoneSurrogate(string text)
    {
        // Few texts have surrogates, and this search for them is very fast.
        var first = text.AsSpan().IndexOfAnyInRange('\uD800', '\uDFFF');
        for (var i = first < 0 ? text.Length : first; i < text.Length; i++)
        {
            if (!char.IsSurrogate(text[i]))
                continue;
            if (i + 1 == text.Length || !char.IsSurrogatePair(text[i], text[i + 1]))
                return i;
            i++;
        }

        return -1;
    }
}
