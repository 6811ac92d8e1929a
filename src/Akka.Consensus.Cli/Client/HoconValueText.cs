using System.Text;
using System.Text.RegularExpressions;

namespace Akka.Consensus.Cli;

/// <summary>Rewrites a value, after its substitutions, where Akka's parser would silently drop or add a part.</summary>
internal static partial class HoconValueText
{
    /// <summary>The usual remedy. The value may be a secret, so no error shows it.</summary>
    public const string Invalid =
        "The value is not valid HOCON. Put a text with special characters, such as an address, in quotation marks";

    /// <param name="value">The value, without comments. Its brackets are balanced.</param>
    /// <param name="error">Creates the exception for a value that cannot be read correctly.</param>
    public static string Rewrite(string value, Func<string, Exception> error)
    {
        var (text, open, previous) = (new StringBuilder(), new Stack<char>(), '\n');
        foreach (var token in Tokens().Matches(value).Select(match => match.Value))
        {
            var (word, isInObject) = (token.Trim(), open.TryPeek(out var inner) && inner == '{');
            var first = word.Length > 0 ? word[0] : token[0];

            // An optional substitution that stands for nothing is no element of its list.
            if (first == ',' && previous is '[' or ',' or '\n')
                continue;
            if (isInObject && previous is '=' or ':' && first is ',' or '}' or '\n')
                throw error("A field of an object in this value has no value");
            if (!isInObject && word.Length > 0 && Mixes(previous, first))
                throw error(Invalid);
            if (first is '[' or '{')
                open.Push(first);
            else if (first is ']' or '}' && open.Pop() != (first == ']' ? '[' : '{'))
                throw error("The brackets do not match");

            // Without quotes, a colon would end the text.
            var needsQuotes = !isInObject && first != '"' && word.Contains(':', StringComparison.Ordinal);
            text.Append(needsQuotes ? token.Replace(word, SettingValues.Quoted(word), StringComparison.Ordinal) : token);
            previous = word.Length > 0 ? word[^1] : first == '\n' ? first : previous;
        }

        return text.ToString();
    }

    /// <summary>Whether a text touches a list or an object, as in <c>[::1]:4053</c>.</summary>
    private static bool Mixes(char previous, char next) =>
        (previous is ']' or '}' && IsText(next)) || (IsText(previous) && next is '[' or '{');

    private static bool IsText(char c) => c is not ('[' or ']' or '{' or '}' or ',' or '\n');

    // A quoted text, a bracket or a separator, or all that is between two of them.
    [GeneratedRegex("""(?s)"{3}.*?"{3}|"(?:[^"\\]|\\.)*"|[\[\]{},\n]|[^"\[\]{},\n]+""")]
    private static partial Regex Tokens();
}
