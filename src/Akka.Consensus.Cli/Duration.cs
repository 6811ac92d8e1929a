using System.CommandLine;
using System.Globalization;

namespace Akka.Consensus.Cli;

/// <summary>A duration on the command line. It prints as <c>500ms</c>, <c>30s</c>, <c>5m</c> or <c>1h</c>.</summary>
internal readonly record struct Duration(TimeSpan Length)
{
    private static readonly (string Unit, TimeSpan Length)[] Units =
    [
        ("ms", TimeSpan.FromMilliseconds(1)),
        ("s", TimeSpan.FromSeconds(1)),
        ("m", TimeSpan.FromMinutes(1)),
        ("h", TimeSpan.FromHours(1)),
    ];

    // The maximum of the runtime's timers.
    private static readonly Duration Longest = new(TimeSpan.FromHours(24 * 24));

    public static Duration Seconds(int seconds) => new(TimeSpan.FromSeconds(seconds));

    public static Duration Hours(int hours) => new(TimeSpan.FromHours(hours));

    public static Option<Duration> Option(string name, string description, Duration usual, Duration least, Duration? most = null) =>
        new(name)
        {
            Description = description,
            HelpName = "TIME",
            DefaultValueFactory = _ => usual,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                if (!TryParse(text, out var parsed))
                    result.AddError($"{name} {text} is not a duration; {SettingValues.DurationHint}.");
                else if (parsed.Length < least.Length || parsed.Length > (most ?? Longest).Length)
                    result.AddError($"{name} {text} is out of range. Give a duration from {least} to {most ?? Longest}.");

                return parsed;
            },
        };

    public static bool TryParse(string text, out Duration duration)
    {
        var length = SettingValues.ParseDuration(text);
        duration = new Duration(length ?? default);
        return length is not null;
    }

    public override string ToString()
    {
        var length = Length;
        var (unit, one) = length == TimeSpan.Zero ? Units[1] : Units.Last(u => u.Unit == "ms" || length.Ticks % u.Length.Ticks == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{length.Ticks / one.Ticks}{unit}");
    }
}
