using System.Collections.Concurrent;
using System.Globalization;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus;

/// <summary>What a host lacks of a culture.</summary>
internal enum CultureGap
{
    None,

    /// <summary>The host sorts text differently. Only the invariant culture has just this gap.</summary>
    SortOrder,

    /// <summary>The host has no data for the culture.</summary>
    Everything,
}

/// <summary>
/// The culture and the time zone that the log names for a state machine, as far as this host has them. They are those of the first leader,
/// not neutral ones, so that nothing changes for a group whose hosts have always agreed.
/// </summary>
internal sealed class RecordedLocale
{
    private const char Separator = ';';

    // The invariant culture sorts "a" before "B" only with ICU, so its empty name does not say enough. These are no valid culture names,
    // so releases up to 0.7 take them for the invariant culture. Those releases record the empty name, which fits every host.
    private const string Linguistic = "invariant (linguistic)";
    private const string Ordinal = "invariant (ordinal)";

    private const string InstallIcu = "Install ICU with all its data, or use an image that has it. Turn off InvariantGlobalization and "
        + "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT.";

    private static readonly ConcurrentDictionary<string, RecordedLocale> Known = new();
    private static readonly bool SortsLinguistically = CultureInfo.InvariantCulture.CompareInfo.Compare("a", "B") < 0;
    private static readonly string[] NamesOfUtc = ["UTC", "UCT", "GMT", "Universal", "Zulu"];

    private RecordedLocale(string locale)
    {
        var (culture, zone) = locale.Split(Separator, 2) is [var name, var id] ? (name, id) : (locale, TimeZoneInfo.Local.Id);
        (Culture, Gap) = FindCulture(culture);
        Zone = zone == TimeZoneInfo.Local.Id ? null : FindZone(zone);
        LacksZone = Zone is null && zone != TimeZoneInfo.Local.Id;
        List<(string What, string Remedy)> lacks = [];
        if (Gap != CultureGap.None)
            lacks.Add(Describe(culture));
        if (LacksZone)
            lacks.Add(($"the time zone {zone}", "Install the time zone database (tzdata)."));
        Lack = lacks.Count == 0 ? null : $"This host lacks {string.Join(" and ", lacks.Select(lack => lack.What))}. "
            + string.Join(' ', lacks.Select(lack => lack.Remedy));
    }

    /// <summary>The locale of this process, as a <see cref="MachineTerms.Locale"/>.</summary>
    public static string OfProcess
    {
        get
        {
            var own = CultureInfo.CurrentCulture.Name;
            var culture = HasData(own) ? own : SortsLinguistically ? Linguistic : Ordinal;
            return PlainText.Shorten($"{culture}{Separator}{TimeZoneInfo.Local.Id}", StateMachineLimits.MaxLocaleLength);
        }
    }

    /// <summary>The culture; the invariant one if this host has no data for it.</summary>
    public CultureInfo Culture { get; }

    public CultureGap Gap { get; }

    /// <summary>The time zone; null if the process's own applies.</summary>
    public TimeZoneInfo? Zone { get; }

    public bool LacksZone { get; }

    /// <summary>Sentences that say what this host lacks, and how to get it; null if it lacks nothing.</summary>
    public string? Lack { get; }

    /// <summary>Looks up a <see cref="MachineTerms.Locale"/> that is not empty. Thread-safe.</summary>
    public static RecordedLocale Of(string locale) => Known.GetOrAdd(locale, text => new RecordedLocale(text));

    private static (CultureInfo, CultureGap) FindCulture(string name) => name switch
    {
        "" => (CultureInfo.InvariantCulture, CultureGap.None),
        Linguistic or Ordinal =>
            (CultureInfo.InvariantCulture, name == (SortsLinguistically ? Linguistic : Ordinal) ? CultureGap.None : CultureGap.SortOrder),
        _ => HasData(name) ? (CultureInfo.GetCultureInfo(name), CultureGap.None) : (CultureInfo.InvariantCulture, CultureGap.Everything),
    };

    /// <summary>
    /// .NET makes up a culture for any name, from the invariant data, if ICU lacks its language or PredefinedCulturesOnly is off.
    /// </summary>
    private static bool HasData(string culture)
    {
        try
        {
            return SortsLinguistically && CultureInfo.GetCultureInfo(culture).Name.Length > 0
                && CultureInfo.GetCultureInfo(culture.Split('-')[0], predefinedOnly: true).Name.Length > 0;
        }
        catch (CultureNotFoundException)
        {
            return false;
        }
    }

    // Debian's images are in Etc/UTC, which an image without tzdata need not know by that name.
    private static TimeZoneInfo? FindZone(string id) => TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone) ? zone
        : NamesOfUtc.Any(name => id == name || id == $"Etc/{name}") ? TimeZoneInfo.Utc
        : null;

    private static (string What, string Remedy) Describe(string culture) => culture switch
    {
        Ordinal => ("the sort order of a host without ICU", "Set DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1."),
        Linguistic => ("the sort order of ICU", InstallIcu),
        _ => ($"the culture {culture}", InstallIcu),
    };
}
