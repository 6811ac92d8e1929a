using System.Globalization;
using System.Reflection;
using System.Text.Json;
using Akka.Configuration.Hocon;
using Akka.Consensus.Security;
using Microsoft.Extensions.Configuration;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Binds options strictly. The standard binder ignores unknown keys, reads "a,b,c" as an empty list, and reads the duration "1" as a day.
/// </summary>
/// <remarks>
/// An entry is a property, or a key of <c>akka.consensus</c>. Names are compared without case and separators, because many platforms allow
/// no hyphen in an environment variable.
/// </remarks>
internal sealed class OptionsBinder(ConsensusOptions options)
{
    // These keys are in a section of HOCON, and their options are not.
    private static readonly string[] Lifted =
    [
        "seats.takeover-wait", "seats.restore-from", "seats.cleared-loss", "journal.assume-durable", "client.request-timeout",
        "client.contact-points",
    ];

    private readonly Dictionary<string, (IConfigurationSection Entry, object Value)> _given = [];

    public static ConsensusOptions Read(IConfiguration section)
    {
        if (!section.GetChildren().Any())
        {
            throw new ConsensusConfigurationException(
                $"The configuration section '{(section as IConfigurationSection)?.Path}' is missing or empty. Check its name.");
        }

        return Fill(section, new ConsensusOptions());
    }

    /// <summary>Sets the properties of the options, and of further objects that share the section.</summary>
    public static ConsensusOptions Fill(IConfiguration section, ConsensusOptions options, params object[] further)
    {
        new OptionsBinder(options).Bind(section, [options, .. further], ReferenceConfig.Read().GetValue("akka.consensus"), prefix: "");
        return options;
    }

    private static bool IsSame(string one, string other) => Secrets.Letters(one) == Secrets.Letters(other);

    private static string? OptionOf(string key) =>
        Lifted.Contains(key) ? SettingNames.Capitalized(key.Split('.')[^1]) : SettingNames.Renamed.GetValueOrDefault(key);

    private static string? TextOf(IConfigurationSection entry) =>
        entry.GetChildren().Any() ? throw Refuse(entry, "must be a single value") : entry.Value;

    private static string[]? ListOf(IConfigurationSection entry)
    {
        var items = entry.GetChildren().ToList();
        if (items.Count == 0)
            return entry.Value?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

        // The two forms come from different sources, and a section does not say which source takes precedence.
        if (!string.IsNullOrEmpty(entry.Value))
            throw Refuse(entry, "is set both as a string and as an array. Use the same form in all sources");
        return [.. items.Select(item => TextOf(item) is { Length: > 0 } text ? text : throw Refuse(item, "must not be empty"))];
    }

    private static object? ValueOf(IConfigurationSection entry, PropertyInfo property)
    {
        var type = property.PropertyType;
        if (type == typeof(IReadOnlyList<string>))
            return ListOf(entry);
        var text = TextOf(entry);
        if (type == typeof(string))
            return text;
        if (string.IsNullOrWhiteSpace(text))
            return null;
        if (type == typeof(bool?))
            return SwitchOf(entry, text.Trim());
        if (type == typeof(int?))
            return NumberOf(entry, text);
        return (property.Name, text.ToUpperInvariant()) switch
        {
            (nameof(ConsensusOptions.AutoReplaceAfter), "OFF") => Timeout.InfiniteTimeSpan,
            (nameof(ConsensusOptions.AutoReplaceAfter), "AUTO") => null,
            _ => DurationOf(entry, text.Trim()),
        };
    }

    /// <summary>The key's default shows its kind. The settings check the value's range later.</summary>
    /// <returns>A list or a text; null for an empty entry.</returns>
    private static object? ValueOf(IConfigurationSection entry, string key, HoconValue usual)
    {
        if (usual.Values.Exists(part => part is HoconArray))
            return ListOf(entry);
        if (TextOf(entry)?.Trim() is not [_, ..] text)
            return null;
        var standard = usual.GetString() ?? "";
        var isSwitch = SettingValues.ParseSwitch(standard) is not null;
        if (isSwitch && SettingValues.ParseSwitch(text) is { } isOn)
            return isOn ? "on" : "off";

        // HOCON would read a bare number as milliseconds.
        var isNumber = standard is "0" || key.EndsWith("bytes", StringComparison.Ordinal);
        var isDuration = key is "transactions.prune-events-after" || (!isNumber && SettingValues.ParseDuration(standard) is not null);
        return isDuration ? string.Create(CultureInfo.InvariantCulture, $"{DurationOf(entry, text).TotalMilliseconds}ms") : text;
    }

    private static bool SwitchOf(IConfigurationSection entry, string text) =>
        SettingValues.ParseSwitch(text) ?? throw Refuse(entry, $"is '{SecretText.OfShortValue(text)}', but must be true or false");

    private static int NumberOf(IConfigurationSection entry, string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : throw Refuse(entry,
            $"is '{SecretText.OfShortValue(text)}', but must be a number");

    private static TimeSpan DurationOf(IConfigurationSection entry, string text) =>
        SettingValues.ParseDuration(text)
        ?? throw Refuse(entry, $"is '{SecretText.OfShortValue(text)}', which is not a duration; {SettingValues.DurationHint}");

    private static void RefuseStraySecret(IConfigurationSection entry, string name)
    {
        // A persistence id may be a hash in base64.
        if (!Secrets.MayBeSecret(name) && name is not "transactions.accept-missing-events"
            && entry.AsEnumerable().Any(given => SecretText.IsIn(given.Value ?? "")))
            throw Secrets.Stray(entry.Path);
    }

    private static IConfigurationSection AsSection(IConfigurationSection entry, string example) => string.IsNullOrEmpty(entry.Value)
        ? entry
        : throw Refuse(entry, $"must be a section, with keys such as {entry.Path}:{SettingNames.Capitalized(example)}");

    private static ConsensusConfigurationException Refuse(IConfigurationSection entry, string problem) =>
        new($"{entry.Path[..^entry.Key.Length]}{SecretText.OfName(entry.Key)} {problem}.");

    /// <param name="section">The entries.</param>
    /// <param name="targets">The objects whose properties they may name.</param>
    /// <param name="known">The section of <c>reference.conf</c> whose keys they may name.</param>
    /// <param name="prefix">That section's path below <c>akka.consensus</c>, with a final dot.</param>
    private void Bind(IConfiguration section, object[] targets, HoconValue known, string prefix)
    {
        var properties = targets.SelectMany(target => target.GetType().GetProperties()).Where(p => p.CanWrite).ToList();
        var keys = known.GetObject().Items;
        foreach (var entry in section.GetChildren())
        {
            var property = properties.Find(p => IsSame(p.Name, entry.Key));
            var (name, usual) = keys.FirstOrDefault(key => IsSame(key.Key, entry.Key));
            if (property?.PropertyType == typeof(ConsensusTlsOptions))
                Bind(AsSection(entry, "certificate"), [options.Tls ??= new()], usual, $"{name}.");
            else if (property is not null)
                SetProperty(entry, targets.First(property.DeclaringType!.IsInstanceOfType), property);
            else if (name is not null)
                BindKey(entry, prefix + name, usual);
            else
            {
                var names = properties.Select(p => p.Name).Concat(keys.Keys.Select(SettingNames.Capitalized)).Distinct();
                throw Refuse(entry, $"is not an option. The options are {string.Join(", ", names)}");
            }
        }
    }

    private void BindKey(IConfigurationSection entry, string key, HoconValue usual)
    {
        if (key is "state-machines" or "maps")
        {
            foreach (var named in AsSection(entry, "name").GetChildren())
                BindOpen(named, $"{key}.{SettingValues.Quoted(named.Key)}");
        }
        else if (usual.IsObject())
        {
            Bind(AsSection(entry, usual.GetObject().Items.Keys.First()), targets: [], usual, $"{key}.");
        }
        else if (OptionOf(key) is { } name)
        {
            SetProperty(entry, options, typeof(ConsensusOptions).GetProperty(name)!);
        }
        else
        {
            RefuseStraySecret(entry, key);
            SetKey(entry, key, ValueOf(entry, key, usual));
        }
    }

    /// <summary>Below a name that the application has chosen. The code that reads these keys checks them.</summary>
    private void BindOpen(IConfigurationSection entry, string key)
    {
        RefuseStraySecret(entry, name: "");
        SetKey(entry, key, entry.Value is [_, ..] ? TextOf(entry) : null);
        foreach (var child in entry.GetChildren())
            BindOpen(child, $"{key}.{SettingValues.Quoted(JsonNamingPolicy.KebabCaseLower.ConvertName(child.Key))}");
    }

    private void SetKey(IConfigurationSection entry, string key, object? value)
    {
        if (IsNew(entry, key, value))
            options.OtherKeys[key] = value!;
    }

    private void SetProperty(IConfigurationSection entry, object target, PropertyInfo property)
    {
        RefuseStraySecret(entry, property.Name);
        if (ValueOf(entry, property) is var value && IsNew(entry, $"{target.GetType().Name}.{property.Name}", value))
            property.SetValue(target, value);
    }

    /// <summary>Two spellings come from different sources, and a section does not say which source takes precedence.</summary>
    private bool IsNew(IConfigurationSection entry, string setting, object? value)
    {
        if (value is null)
            return false;
        if (_given.TryAdd(setting, (entry, value)))
            return true;
        var (first, former) = _given[setting];
        var isEqual = value is string[] list ? list.SequenceEqual((string[])former) : value.Equals(former);
        return isEqual ? false : throw Refuse(entry, $"and {first.Path} are the same setting, but differ. Remove one of them");
    }
}
