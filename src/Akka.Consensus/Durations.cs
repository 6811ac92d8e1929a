using System.Globalization;

namespace Akka.Consensus;

/// <summary>
/// The timeout rules of the whole API. Null is the default of the call. <see cref="Timeout.InfiniteTimeSpan"/>, or more than ten years, is
/// no limit. Zero does not wait for lock holders, only for the answer to one request. A negative timeout throws at the call. A timeout
/// without limit is never added to a time, which could overflow.
/// </summary>
internal static class Durations
{
    /// <summary>The longest duration that the configuration accepts.</summary>
    public static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private static readonly TimeSpan Endless = TimeSpan.FromDays(3650);

    /// <summary>The timeout of a call that may wait for any length of time; null for no limit.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, and not <see cref="Timeout.InfiniteTimeSpan"/>.</exception>
    public static TimeSpan? Wait(TimeSpan? given, string parameter) => given switch
    {
        { } endless when endless == Timeout.InfiniteTimeSpan || endless > Endless => null,
        { } negative when negative < TimeSpan.Zero =>
            throw new ArgumentOutOfRangeException(parameter, negative,
                "A timeout must not be negative. Use Timeout.InfiniteTimeSpan for no limit."),
        _ => given,
    };

    /// <summary>A timeout as text for messages. A short one is in milliseconds, so that it does not read as zero.</summary>
    public static string Text(TimeSpan timeout) => timeout < TimeSpan.FromSeconds(1)
        ? string.Create(CultureInfo.InvariantCulture, $"{timeout.TotalMilliseconds:0.####} ms")
        : string.Create(CultureInfo.InvariantCulture, $"{timeout.TotalSeconds:0.###} s");

    /// <summary>
    /// The timeout of a request that is answered at once or not at all. Zero means the default, since no answer could arrive in no time.
    /// </summary>
    /// <returns><see cref="TimeSpan.MaxValue"/> for no limit.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, and not <see cref="Timeout.InfiniteTimeSpan"/>.</exception>
    public static TimeSpan Answer(TimeSpan? given, TimeSpan usual, string parameter) =>
        given is null || given == TimeSpan.Zero ? usual : Wait(given, parameter) ?? TimeSpan.MaxValue;
}
