using System.Globalization;
using System.Text;
using Akka.Configuration;

namespace Akka.Consensus.Hosting;

/// <summary>Builds the HOCON settings of one section. Null values are omitted.</summary>
/// <param name="section">The section's path; empty for the root.</param>
internal sealed class Hocon(string section)
{
    private readonly StringBuilder _text = new();

    public Hocon Add(string key, string? value) => value is null ? this : AddText(key, SettingValues.Quoted(value));

    public Hocon Add(string key, bool? value) => value is { } given ? AddText(key, given ? "on" : "off") : this;

    public Hocon Add(string key, int? value) => Add(key, value?.ToString(CultureInfo.InvariantCulture));

    public Hocon Add(string key, TimeSpan? value) =>
        value is { } given ? AddText(key, string.Create(CultureInfo.InvariantCulture, $"{given.TotalMilliseconds}ms")) : this;

    public Hocon AddOrOff(string key, TimeSpan? value) => value == Timeout.InfiniteTimeSpan ? Add(key, "off") : Add(key, value);

    public Hocon Add(string key, IReadOnlyList<string>? values) =>
        values is null ? this : AddText(key, $"[{string.Join(", ", values.Select(SettingValues.Quoted))}]");

    public Config ToConfig() => ConfigurationFactory.ParseString(_text.ToString());

    private Hocon AddText(string key, string value)
    {
        _text.Append(section).Append(section.Length > 0 ? "." : "").Append(key).Append(" = ").Append(value).Append('\n');
        return this;
    }
}
