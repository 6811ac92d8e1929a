using System.Globalization;

namespace Akka.Consensus.Cli;

/// <summary>Time settings of a client; null for the default.</summary>
/// <param name="SessionTtl">How long the session stays open after its last keep-alive.</param>
/// <param name="KeepAlive">The maximum time between two keep-alives.</param>
/// <param name="Tick">How often the client checks its clock.</param>
/// <param name="Request">How long a request waits for its answer.</param>
internal sealed record ClientTimes(TimeSpan? SessionTtl = null, TimeSpan? KeepAlive = null, TimeSpan? Tick = null, TimeSpan? Request = null)
{
    /// <summary>Enough to close the session on a healthy connection. A script should not wait for an unhealthy one.</summary>
    public static TimeSpan Shutdown => TimeSpan.FromMilliseconds(500);

    /// <summary>The settings of a client without an ActorSystem.</summary>
    public LockClientSettings Settings
    {
        get
        {
            var usual = new LockClientSettings();
            return usual with
            {
                RequestTimeout = Request ?? usual.RequestTimeout,
                TickInterval = Tick ?? usual.TickInterval,
                Core = usual.Core with
                {
                    SessionTimeToLive = SessionTtl ?? usual.Core.SessionTimeToLive,
                    MaxKeepAliveInterval = KeepAlive ?? usual.Core.MaxKeepAliveInterval,
                },
            };
        }
    }

    /// <summary>The same for an ActorSystem, in HOCON.</summary>
    public string Configuration => string.Concat(Line("session-ttl", SessionTtl), Line("max-keep-alive-interval", KeepAlive),
        Line("tick-interval", Tick), Line("request-timeout", Request));

    private static string Line(string key, TimeSpan? time) => time is { } given
        ? string.Create(CultureInfo.InvariantCulture, $"akka.consensus.client.{key} = {given.TotalMilliseconds:0}ms\n")
        : "";
}
