using System.Collections.Concurrent;
using System.Globalization;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus;

/// <summary>The parts of a culture that a host lacks, and that differ from those of the invariant culture there.</summary>
[Flags]
internal enum CultureGaps
{
    None = 0,
    SortOrder = 1,
    Dates = 2,
    Numbers = 4,
    Casing = 8,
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

    // The id that .NET gives to a copied /etc/localtime. No other host could install that zone.
    private const string UnnamedZone = "Local";

    private const string InstallIcu = "Install ICU with all its data, or use an image that has it. Turn off InvariantGlobalization and "
        + "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT.";

    private static readonly ConcurrentDictionary<string, RecordedLocale> Known = new();
    private static readonly bool SortsLinguistically = CultureInfo.InvariantCulture.CompareInfo.Compare("a", "B") < 0;
    private static readonly string[] NamesOfUtc = ["UTC", "UCT", "GMT", "Universal", "Zulu"];

    private RecordedLocale(string locale)
    {
        var (culture, zone) = locale.Split(Separator, 2) is [var name, var id] ? (name, id) : (locale, TimeZoneInfo.Local.Id);
        (Culture, Gaps) = FindCulture(culture);
        var isOwnZone = zone == TimeZoneInfo.Local.Id || zone == UnnamedZone;
        Zone = isOwnZone ? null : FindZone(zone);
        LacksZone = !isOwnZone && Zone is null;
        List<(string What, string Remedy)> lacks = [];
        if (Gaps != CultureGaps.None)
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
            // A language in capitals says that the host has the culture's data. .NET, and so every release, ignores the case.
            var own = CultureInfo.CurrentCulture.Name;
            var culture = HasData(own) ? WithLanguage(own, CultureInfo.InvariantCulture.TextInfo.ToUpper) : OwnInvariant;
            return PlainText.Shorten($"{culture}{Separator}{TimeZoneInfo.Local.Id}", StateMachineLimits.MaxLocaleLength);
        }
    }

    /// <summary>The culture; the invariant one if this host has no data for it.</summary>
    public CultureInfo Culture { get; }

    public CultureGaps Gaps { get; }

    /// <summary>The time zone; null if the process's own applies.</summary>
    public TimeZoneInfo? Zone { get; }

    public bool LacksZone { get; }

    /// <summary>Sentences that say what this host lacks, and how to get it; null if it lacks nothing.</summary>
    public string? Lack { get; }

    private static string OwnInvariant => SortsLinguistically ? Linguistic : Ordinal;

    /// <summary>Looks up a <see cref="MachineTerms.Locale"/> that is not empty. Thread-safe.</summary>
    public static RecordedLocale Of(string locale) => Known.GetOrAdd(locale, text => new RecordedLocale(text));

    private static (CultureInfo, CultureGaps) FindCulture(string recorded)
    {
        if (recorded is "" or Linguistic or Ordinal)
            return (CultureInfo.InvariantCulture, recorded == "" || recorded == OwnInvariant ? CultureGaps.None : CultureGaps.SortOrder);
        var name = WithLanguage(recorded, CultureInfo.InvariantCulture.TextInfo.ToLower);
        if (HasData(name))
            return (CultureInfo.GetCultureInfo(name), CultureGaps.None);

        // Releases up to 0.7 have also recorded a culture without data. Then this may well be the host that has installed it.
        if (recorded == CultureInfo.CurrentCulture.Name)
            return (CultureInfo.CurrentCulture, CultureGaps.None);

        // Nearly every state machine that reads text parses an integer, which must not count as a use where it cannot matter.
        var numbers = name is "en" or "en-US" or "en-GB" ? CultureGaps.None : CultureGaps.Numbers;
        var casing = name.Split('-')[0] is "tr" or "az" ? CultureGaps.Casing : CultureGaps.None;
        return (CultureInfo.InvariantCulture, CultureGaps.SortOrder | CultureGaps.Dates | numbers | casing);
    }

    private static string WithLanguage(string culture, Func<string, string> change) =>
        string.Join('-', culture.Split('-').Select((part, i) => i == 0 ? change(part) : part));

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
        Ordinal => ("the ordinal sort order that .NET uses without ICU",
            "Set DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1, unless other code needs ICU."),
        Linguistic => ("the sort order of ICU", InstallIcu),
        _ => ($"the culture {WithLanguage(culture, CultureInfo.InvariantCulture.TextInfo.ToLower)}", InstallIcu),
    };
}
