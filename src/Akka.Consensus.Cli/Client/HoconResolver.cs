using System.Globalization;
using System.Text;
using Akka.Configuration;
using Akka.Consensus.Security;

namespace Akka.Consensus.Cli;

/// <summary>
/// Makes a configuration of a file's assignments. A substitution stands for a key of the file, or else for an environment variable. Akka's
/// own keys get the grammar of durations and switches that ours have.
/// </summary>
/// <remarks>
/// Three forms are refused: <c>${copy.key}</c> after <c>copy = ${original}</c>, <c>${copy}</c> after a further <c>copy.key = 1</c>, and a
/// field of an object in a list whose only value is an unset <c>${?NAME}</c>. Write <c>${original.key}</c> or the value instead.
/// </remarks>
internal sealed class HoconResolver(IReadOnlyList<HoconEntry> entries, Func<string, string?> variables)
{
    private const int MaxLength = 1024 * 1024;
    private const int MaxReferences = 64;

    private static readonly Lazy<Config> AkkasDefaults = new(() => ConfigurationFactory.Default()
        .WithFallback(ConfigurationFactory.FromResource<Remote.RemoteSettings>("Akka.Remote.Configuration.Remote.conf"))
        .WithFallback(ConfigurationFactory.FromResource<Cluster.ClusterSettings>("Akka.Cluster.Configuration.Cluster.conf")));

    private readonly HashSet<int> _resolving = [];
    private readonly Dictionary<int, string?> _resolved = [];

    /// <exception cref="CliException">A value is invalid. The message names its file, its line and its key.</exception>
    public Config Resolve()
    {
        var lines = new StringBuilder();
        for (var i = 0; i < entries.Count; i++)
        {
            if (ValueOf(i) is { } value)
                lines.Append(entries[i].Key).Append(" = ").Append(Normalize(entries[i], value)).Append('\n');
        }

        return ConfigurationFactory.ParseString(lines.ToString());
    }

    private static string Normalize(HoconEntry entry, string value)
    {
        if (Parse(entry, value) is not { } text || entry.Key.StartsWith("akka.consensus.", StringComparison.Ordinal)
            || AkkasDefaults.Value.GetString(entry.Key) is not { } usual)
            return value;
        if (SettingValues.ParseSwitch(text) is { } isOn)
            return SettingValues.ParseSwitch(usual) is null ? value : isOn ? "on" : "off";
        var isNumber = double.TryParse(text, CultureInfo.InvariantCulture, out _);
        if (isNumber || text is "infinite" or "")
            return value;
        if (int.TryParse(usual, CultureInfo.InvariantCulture, out var number)
            && (number != 0 || entry.Key.EndsWith("port", StringComparison.Ordinal)))
            throw Error(entry, $"'{SecretText.OfShortValue(text)}' is not a number");
        if (SettingValues.ParseDuration(usual) is not { Ticks: > 0 })
            return value;
        return SettingValues.ParseDuration(text) is { } duration
            ? string.Create(CultureInfo.InvariantCulture, $"{duration.TotalMilliseconds}ms")
            : throw Error(entry, $"'{SecretText.OfShortValue(text)}' is not a duration; {SettingValues.DurationHint}");
    }

    /// <returns>The text of a single value; null for a list or an object.</returns>
    private static string? Parse(HoconEntry entry, string value)
    {
        try
        {
            var alone = ConfigurationFactory.ParseString($"{entry.Key} = 0\nvalue = {value}\n");
            return alone.Root.GetObject().Items.Count <= 2 ? alone.GetString("value") : throw new FormatException();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // Akka's parser reports a mistake by whatever exception it runs into.
            throw Error(entry, HoconValueText.Invalid);
        }
    }

    private static CliException Error(HoconEntry entry, string problem) =>
        HoconSource.Error(entry.File, $"line {entry.Line}: {SecretText.OfName(entry.Key)}: {problem}.");

    /// <returns>Null if the value is only an optional substitution that stands for nothing. Then an earlier value stays.</returns>
    private string? ValueOf(int index)
    {
        if (_resolved.TryGetValue(index, out var known))
            return known;
        if (!_resolving.Add(index) || _resolving.Count > MaxReferences)
            throw Error(entries[index], "The substitutions form a cycle");
        var value = string.Concat(entries[index].Value.Select(part => part.IsSubstitution ? Substitute(index, part) : part.Text)).Trim();
        _resolving.Remove(index);
        return value.Length > MaxLength
            ? throw Error(entries[index], $"The value has more than {MaxLength} characters")
            : _resolved[index] = value.Length > 0 ? HoconValueText.Rewrite(value, problem => Error(entries[index], problem)) : null;
    }

    private string? Substitute(int index, HoconPart part)
    {
        var (entry, name) = (entries[index], part.Text);

        // An included file refers to its own keys first.
        var value = (entry.Scope.Length > 0 ? Find(index, entry.Scope + name) : null)
            ?? Find(index, name)
            ?? (variables(name) is { } variable ? SettingValues.Quoted(variable) : null);
        return value is not null || part.IsOptional
            ? value
            : throw Error(entry, Secrets.MayBeSecret(entry.Key) && SecretText.OfName(name) != name ? HoconValueText.Invalid
                : $"{name} is neither a key of this file nor an environment variable. If it is optional, write ${{?{name}}}");
    }

    private string? Find(int index, string name)
    {
        // A key that refers to itself means its earlier value.
        var visible = Enumerable.Range(0, name == entries[index].Key ? index : entries.Count).ToList();
        var last = visible.FindLastIndex(i => entries[i].Key == name && ValueOf(i) is not null);

        // Only Akka merges objects, after all substitutions. So a value that depends on a merge is not known here.
        var isExtended = last >= 0 && visible.Skip(last + 1).Any(i => IsBelow(entries[i].Key, name));
        if (isExtended || visible.Skip(last + 1).Any(i => Copies(i, name)))
            throw Error(entries[index], $"{name} is part of a copied or redefined object, and cannot be substituted. Write its value here");
        return last >= 0 ? ValueOf(last) : ObjectAt(name + ".");
    }

    /// <summary>Whether an assignment sets a key by copying an object above it.</summary>
    private bool Copies(int index, string name) => IsBelow(name, entries[index].Key) && ValueOf(index) is ['{', ..] value
        && ConfigurationFactory.ParseString($"{entries[index].Key} = {value}").HasPath(name);

    private static bool IsBelow(string key, string parent) => key.StartsWith(parent + ".", StringComparison.Ordinal);

    private string? ObjectAt(string prefix)
    {
        var fields = Enumerable.Range(0, entries.Count).Where(i => entries[i].Key.StartsWith(prefix, StringComparison.Ordinal))
            .Where(i => ValueOf(i) is not null).Select(i => $"{entries[i].Key[prefix.Length..]} = {ValueOf(i)}\n").ToList();
        return fields.Count == 0 ? null : $"{{\n{string.Concat(fields)}}}";
    }
}
