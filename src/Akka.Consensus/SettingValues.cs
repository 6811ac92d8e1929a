using System.Globalization;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Security;

namespace Akka.Consensus;

/// <summary>The one grammar of durations and switches, for HOCON, options, flags and environment variables.</summary>
internal static class SettingValues
{
    /// <summary>Tells a user how to write a duration.</summary>
    public const string DurationHint = "write it like 500ms, 30s, 2min, 1m30s or 00:00:10";

    // A substitution can make an object contain itself.
    private const int MaxDepth = 8;

    // TimeSpan.Parse would read "24:00:00" as 24 days.
    private static readonly string[] ClockFormats =
        [@"h\:mm\:ss", @"h\:mm\:ss\.FFFFFFF", @"d\.hh\:mm\:ss", @"d\.hh\:mm\:ss\.FFFFFFF"];

    /// <summary>A text as a HOCON string.</summary>
    public static string Quoted(string text) =>
        '"' + text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal) + '"';

    /// <summary>Reads a duration; null if the text is none. Only zero needs no unit.</summary>
    public static TimeSpan? ParseDuration(string text)
    {
        var rest = text.AsSpan().Trim();
        if (rest is "0")
            return TimeSpan.Zero;
        if (rest.Contains(':'))
            return TimeSpan.TryParseExact(rest, ClockFormats, CultureInfo.InvariantCulture, out var clock) ? clock : null;
        var ticks = 0m;
        do
        {
            var number = Take(ref rest, c => char.IsAsciiDigit(c) || c == '.');
            if (TicksOf(Take(ref rest, char.IsAsciiLetter)) is not { } unit
                || !decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count)
                || count > (long.MaxValue - ticks) / unit)
                return null;
            ticks += count * unit;
        }
        while (!rest.IsEmpty);
        return new TimeSpan((long)ticks);
    }

    /// <summary>Reads a switch, in any case; null if the text is none.</summary>
    public static bool? ParseSwitch(string text) => text.Trim().ToUpperInvariant() switch
    {
        "ON" or "TRUE" or "YES" => true,
        "OFF" or "FALSE" or "NO" => false,
        _ => null,
    };

    /// <summary>Reads a duration from HOCON. There, as everywhere in Akka, a number without a unit is in milliseconds.</summary>
    /// <exception cref="ConsensusConfigurationException">The value is not a duration.</exception>
    public static TimeSpan GetDuration(this Config config, string key, string section = "") =>
        (config.GetString(key, "") ?? "") is var text && (ParseDuration(text) ?? ParseDuration(text + "ms")) is { } duration
            ? duration
            : throw new ConsensusConfigurationException(
                $"{section}{key} is '{SecretText.OfShortValue(text)}', which is not a duration; {DurationHint}.");

    /// <summary>Reads a switch from HOCON; off if it is not set.</summary>
    /// <exception cref="ConsensusConfigurationException">The value is not a switch.</exception>
    public static bool GetSwitch(this Config config, string key, string section = "") =>
        config.GetString(key, "off") is var text && ParseSwitch(text ?? "") is { } isOn
            ? isOn
            : throw new ConsensusConfigurationException($"{section}{key} is '{SecretText.OfShortValue(text)}', but must be on or off.");

    /// <summary>Reads a list from HOCON. One text with commas counts too, because an environment variable cannot be a list.</summary>
    public static IEnumerable<string> GetItems(this Config config, string key) =>
        (config.GetString(key, null) is { Length: > 0 } one ? [one] : config.GetStringList(key, []))
            .SelectMany(item => item.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    /// <summary>The values that are not objects. In a path, a key that contains a dot has quotation marks, as it had in HOCON.</summary>
    public static IEnumerable<(string Path, HoconValue Value)> Leaves(this Config config) => Leaves(config.Root, []);

    private static IEnumerable<(string, HoconValue)> Leaves(HoconValue value, string[] keys) => value.IsObject() && keys.Length < MaxDepth
        ? value.GetObject().Items.SelectMany(item => Leaves(item.Value, [.. keys, item.Key.Contains('.') ? Quoted(item.Key) : item.Key]))
        : keys.Length == 0 ? [] : [(string.Join('.', keys), value)];

    private static ReadOnlySpan<char> Take(scoped ref ReadOnlySpan<char> rest, Func<char, bool> belongs)
    {
        var length = 0;
        while (length < rest.Length && belongs(rest[length]))
            length++;
        var taken = rest[..length];
        rest = rest[length..].TrimStart();
        return taken;
    }

    private static decimal? TicksOf(ReadOnlySpan<char> unit) => unit switch
    {
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 0.01m,
        "us" or "micro" or "micros" or "microsecond" or "microseconds" => TimeSpan.TicksPerMicrosecond,
        "ms" or "milli" or "millis" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        _ => null,
    };
}
