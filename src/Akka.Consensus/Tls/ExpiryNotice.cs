using Akka.Consensus.Threads;

namespace Akka.Consensus.Tls;

/// <summary>
/// Warns from 14 days before this process's certificate or its CA expires, so that there is time to renew it. The warning is repeated,
/// because a long-running process's old log entries may go unread.
/// </summary>
/// <param name="expiry">The certificate in force that expires first, and when, in local time.</param>
/// <param name="warn">Logs the warning.</param>
internal sealed class ExpiryNotice(Func<(string Name, DateTime NotAfter)> expiry, Action<string> warn)
{
    private static readonly TimeSpan Notice = TimeSpan.FromDays(14);

    /// <summary>The time between two checks.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromDays(1);

    /// <summary>Checks now, and then at every interval.</summary>
    public void Repeat(TimerThread alarm, TimeSpan interval)
    {
        Look();
        alarm.Set(interval, Look, interval);
    }

    private void Look()
    {
        var (name, notAfter) = expiry();
        var left = notAfter - DateTime.Now;
        if (left >= Notice)
            return;
        var verb = left > TimeSpan.Zero ? "expires" : "expired";
        warn($"TLS: The certificate {name} {verb} on {notAfter.ToUniversalTime():u}. "
            + "To renew it, replace its file. A certificate that is given as text needs a restart.");
    }
}
