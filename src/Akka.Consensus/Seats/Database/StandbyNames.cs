using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Consensus.Seats.Database;

/// <summary>PostgreSQL's <c>synchronous_standby_names</c>, which the server has already validated.</summary>
/// <param name="Required">How many of the listed clients must confirm a commit.</param>
/// <param name="IsQuorum">Whether any of them will do, instead of the first ones in the list.</param>
/// <param name="Names">The application names, in lower case. '*' stands for each client.</param>
internal sealed partial record StandbyNames(int Required, bool IsQuorum, IReadOnlyList<string> Names)
{
    public static StandbyNames Parse(string setting)
    {
        var head = Head().Match(setting);
        var names = Name().Matches(setting[head.Length..]).Select(name => name.Groups["name"].Value.Replace("\"\"", "\""));
        return new StandbyNames(head.Success ? int.Parse(head.Groups["count"].Value, CultureInfo.InvariantCulture) : 1,
            head.Groups["any"].Success, [.. names.Select(name => name.ToLowerInvariant())]);
    }

    /// <summary>The server prefers the clients with the lowest rank.</summary>
    /// <returns>Null if this client never confirms a commit.</returns>
    public int? RankOf(string client) => Names.Index()
        .Where(listed => listed.Item is "*" || listed.Item.Equals(client, StringComparison.OrdinalIgnoreCase))
        .Min(listed => (int?)(IsQuorum ? 0 : listed.Index));

    [GeneratedRegex(@"^\s*(first|(?<any>any))?\s*(?<count>[0-9]+)\s*\(", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Head();

    [GeneratedRegex(""" "(?<name>([^"]|"")*)" | (?<name>[^\s,()"]+) """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Name();
}
