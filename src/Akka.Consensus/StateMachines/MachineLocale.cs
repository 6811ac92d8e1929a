using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus;

/// <summary>Runs a state machine in the culture and the time zone that the log names, so a command means the same on every voter.</summary>
internal readonly struct MachineLocale : IDisposable
{
    // Null while the process's own zone applies.
    [ThreadStatic]
    private static TimeZoneInfo? _zone;

    // Set while the process's own zone stands in for one that the host lacks.
    [ThreadStatic]
    private static SubstituteLocale? _zoneSubstitute;

    private readonly CultureInfo? _cultureBefore;

    private MachineLocale(CultureInfo? cultureBefore) => _cultureBefore = cultureBefore;

    /// <summary>Reads and writes local times in the zone of the state machine that this thread runs.</summary>
    public static JsonConverter<DateTime> LocalTimes { get; } = new LocalTimeConverter();

    /// <summary>Sets a locale on this thread, until the result is disposed.</summary>
    /// <param name="locale">The <see cref="MachineTerms.Locale"/>.</param>
    /// <param name="substitute">Stands in for what this host lacks of it.</param>
    public static MachineLocale Enter(string locale, SubstituteLocale substitute)
    {
        if (locale.Length == 0)
            return default;
        var recorded = RecordedLocale.Of(locale);
        (_zone, _zoneSubstitute) = (recorded.Zone, recorded.LacksZone ? substitute : null);
        var before = CultureInfo.CurrentCulture;
        if (recorded.Gaps == CultureGaps.None && before.Name == recorded.Culture.Name)
            return default;
        var culture = recorded.Gaps == CultureGaps.None ? recorded.Culture : substitute.CultureFor(recorded.Gaps);
        CultureInfo.CurrentCulture = culture;
        return new MachineLocale(before);
    }

    public void Dispose()
    {
        (_zone, _zoneSubstitute) = (null, null);
        if (_cultureBefore is { } before)
            CultureInfo.CurrentCulture = before;
    }

    /// <summary>The zone of a local time; null for another kind of time, and if the process's own zone applies.</summary>
    private static TimeZoneInfo? ZoneOf(DateTime time)
    {
        if (time.Kind != DateTimeKind.Local)
            return null;
        _zoneSubstitute?.NoteUse();
        return _zone;
    }

    /// <summary>System.Text.Json converts a time with an offset into the zone of the process that reads it.</summary>
    private sealed class LocalTimeConverter : JsonConverter<DateTime>
    {
        private static readonly JsonConverter<DateTime> Times = JsonMetadataServices.DateTimeConverter;
        private static readonly JsonConverter<DateTimeOffset> Offsets = JsonMetadataServices.DateTimeOffsetConverter;

        public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            InZone(Times.Read(ref reader, typeToConvert, options));

        public override DateTime ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            InZone(Times.ReadAsPropertyName(ref reader, typeToConvert, options));

        public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options)
        {
            if (WithOffset(value) is { } zoned)
                Offsets.Write(writer, zoned, options);
            else
                Times.Write(writer, value, options);
        }

        public override void WriteAsPropertyName(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options)
        {
            if (WithOffset(value) is { } zoned)
                Offsets.WriteAsPropertyName(writer, zoned, options);
            else
                Times.WriteAsPropertyName(writer, value, options);
        }

        private static DateTime InZone(DateTime time) => ZoneOf(time) is { } zone
            ? DateTime.SpecifyKind(TimeZoneInfo.ConvertTimeFromUtc(time.ToUniversalTime(), zone), DateTimeKind.Local)
            : time;

        private static DateTimeOffset? WithOffset(DateTime time) =>
            ZoneOf(time) is { } zone && DateTime.SpecifyKind(time, DateTimeKind.Unspecified) is var clock
                ? new DateTimeOffset(clock, zone.GetUtcOffset(clock))
                : null;
    }
}
