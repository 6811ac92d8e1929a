using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus;

/// <summary>
/// The culture and the time zone in which a state machine runs. The log names them, so a command means the same on every voter. They are
/// those of the first leader, not neutral ones, so that nothing changes for a group whose machines have always agreed.
/// </summary>
internal readonly struct MachineLocale : IDisposable
{
    private const char Separator = ';';

    private static readonly ConcurrentDictionary<string, (CultureInfo Culture, TimeZoneInfo? Zone)> Known = new();

    // Null while the process's own zone applies.
    [ThreadStatic]
    private static TimeZoneInfo? _zone;

    private readonly CultureInfo? _cultureBefore;

    private MachineLocale(CultureInfo? cultureBefore) => _cultureBefore = cultureBefore;

    /// <summary>The locale of this process, as a <see cref="MachineTerms.Locale"/>.</summary>
    public static string OfProcess =>
        PlainText.Shorten($"{CultureInfo.CurrentCulture.Name}{Separator}{TimeZoneInfo.Local.Id}", StateMachineLimits.MaxLocaleLength);

    /// <summary>Reads and writes local times in the zone of the state machine that this thread runs.</summary>
    public static JsonConverter<DateTime> LocalTimes { get; } = new LocalTimeConverter();

    /// <summary>Sets a locale on this thread, until the result is disposed.</summary>
    public static MachineLocale Enter(string locale)
    {
        if (locale.Length == 0)
            return default;
        (var culture, _zone) = Known.GetOrAdd(locale, Find);
        var before = CultureInfo.CurrentCulture;
        if (before.Name == culture.Name)
            return default;
        CultureInfo.CurrentCulture = culture;
        return new MachineLocale(before);
    }

    public void Dispose()
    {
        _zone = null;
        if (_cultureBefore is { } before)
            CultureInfo.CurrentCulture = before;
    }

    // A machine may lack the data of a culture or a zone. If that changes a state, the digests show it.
    private static (CultureInfo, TimeZoneInfo?) Find(string locale)
    {
        var parts = locale.Split(Separator, 2);
        var zone = parts is [_, var id] && id != TimeZoneInfo.Local.Id && TimeZoneInfo.TryFindSystemTimeZoneById(id, out var found)
            ? found
            : null;
        try
        {
            return (CultureInfo.GetCultureInfo(parts[0]), zone);
        }
        catch (CultureNotFoundException)
        {
            return (CultureInfo.InvariantCulture, zone);
        }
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

        private static DateTime InZone(DateTime time) => time.Kind == DateTimeKind.Local && _zone is { } zone
            ? DateTime.SpecifyKind(TimeZoneInfo.ConvertTimeFromUtc(time.ToUniversalTime(), zone), DateTimeKind.Local)
            : time;

        private static DateTimeOffset? WithOffset(DateTime time) =>
            time.Kind == DateTimeKind.Local && _zone is { } zone && DateTime.SpecifyKind(time, DateTimeKind.Unspecified) is var clock
                ? new DateTimeOffset(clock, zone.GetUtcOffset(clock))
                : null;
    }
}
