using System.Globalization;
using System.Reflection;
using Akka.Consensus.Security;
using Microsoft.Extensions.Configuration;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Binds options strictly. The standard binder ignores unknown keys, reads "a,b,c" as an empty list, and reads the duration "1" as a day.
/// </summary>
internal static class OptionsBinder
{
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
    public static T Fill<T>(IConfiguration section, T options, params object[] further)
        where T : notnull
    {
        object[] targets = [options, .. further];
        var known = targets.SelectMany(target => target.GetType().GetProperties()).Where(p => p.CanWrite).ToList();
        foreach (var entry in section.GetChildren())
        {
            var property = known.Find(p => p.Name.Equals(entry.Key, StringComparison.OrdinalIgnoreCase))
                ?? throw Refuse(entry, $"is not an option. The options are {string.Join(", ", known.Select(p => p.Name))}");
            if (!Secrets.MayBeSecret(property.Name) && property.PropertyType != typeof(ConsensusTlsOptions)
                && entry.AsEnumerable().Any(given => SecretText.IsIn(given.Value ?? "")))
                throw Secrets.Stray(entry.Path);
            property.SetValue(targets.First(property.DeclaringType!.IsInstanceOfType), ValueOf(entry, property));
        }

        return options;
    }

    private static object? ValueOf(IConfigurationSection entry, PropertyInfo property)
    {
        var type = property.PropertyType;
        if (type == typeof(IReadOnlyList<string>))
            return ListOf(entry);
        if (type == typeof(ConsensusTlsOptions))
        {
            return string.IsNullOrEmpty(entry.Value)
                ? Fill(entry, new ConsensusTlsOptions())
                : throw Refuse(entry, $"must be a section, with keys such as {entry.Path}:Certificate");
        }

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

    private static bool SwitchOf(IConfigurationSection entry, string text) =>
        SettingValues.ParseSwitch(text) ?? throw Refuse(entry, $"is '{SecretText.OfShortValue(text)}', but must be true or false");

    private static int NumberOf(IConfigurationSection entry, string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : throw Refuse(entry,
            $"is '{SecretText.OfShortValue(text)}', but must be a number");

    private static TimeSpan DurationOf(IConfigurationSection entry, string text) =>
        SettingValues.ParseDuration(text)
        ?? throw Refuse(entry, $"is '{SecretText.OfShortValue(text)}', which is not a duration; {SettingValues.DurationHint}");

    private static ConsensusConfigurationException Refuse(IConfigurationSection entry, string problem) =>
        new($"{entry.Path[..^entry.Key.Length]}{SecretText.OfName(entry.Key)} {problem}.");
}
