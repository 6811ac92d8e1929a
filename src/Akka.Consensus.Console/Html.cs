using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Consensus.Security;

namespace Akka.Consensus.WebConsole;

/// <summary>Markup. It is made only from interpolated strings, in which every value but other markup is encoded as text.</summary>
[InterpolatedStringHandler]
internal sealed class Html(int literalLength, int formattedCount)
{
    private readonly StringBuilder _text = new(literalLength + 16 * formattedCount);

    public static Html None => new(0, 0);

    public static Html Of(Html markup) => markup;

    /// <summary>A text that the browser sends back, such as the value of a field. No character of it may be replaced.</summary>
    public static Html Exact(string text)
    {
        var encoded = None;
        encoded.AppendLiteral(WebUtility.HtmlEncode(text));
        return encoded;
    }

    public static Html Join<T>(IEnumerable<T> items, Func<T, Html> markup)
    {
        var all = None;
        foreach (var item in items)
            all.AppendFormatted(markup(item));
        return all;
    }

    public void AppendLiteral(string markup) => _text.Append(markup);

    public void AppendFormatted<T>(T value, string? format = null) => _text.Append(value is Html markup
        ? markup.ToString()
        : WebUtility.HtmlEncode(Printable.Text((value as IFormattable)?.ToString(format, CultureInfo.InvariantCulture) ?? $"{value}")));

    public override string ToString() => _text.ToString();
}
