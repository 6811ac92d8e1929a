using Akka.Consensus.Threads;

namespace Akka.Consensus.Tls;

/// <summary>
/// Warns from 14 days before this process's certificate expires, so that there is time to renew it. The warning is repeated, because a
/// long-running process's old log entries may go unread.
/// </summary>
/// <param name="file">The certificate's file.</param>
/// <param name="expiry">When the certificate in force expires, in local time.</param>
/// <param name="warn">Logs the warning.</param>
internal sealed class ExpiryNotice(string file, Func<DateTime> expiry, Action<string> warn)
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
        var notAfter = expiry();
        var left = notAfter - DateTime.Now;
        if (left >= Notice)
            return;
        var verb = left > TimeSpan.Zero ? "expires" : "expired";
        warn($"TLS: The certificate '{file}' {verb} on {notAfter.ToUniversalTime():u}. Replace the file to renew it.");
    }
}
