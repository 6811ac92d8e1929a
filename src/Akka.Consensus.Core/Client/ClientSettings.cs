using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

/// <summary>The timeouts and limits of a client.</summary>
internal sealed record ClientSettings
{
    /// <summary>How long the group keeps the client's session, and its locks, after it last heard from the client.</summary>
    public TimeSpan SessionTimeToLive { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The maximum difference between the rates of two clocks: 0.01 is 1 %. The client gives up its locks that much earlier.
    /// </summary>
    public double ClockDrift { get; init; } = 0.01;

    /// <summary>How long to wait for an answer before resending, possibly to another node.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// The back-off after an overloaded leader's first refusal; doubles with each further refusal. The actual wait is random, between half
    /// of it and all of it.
    /// </summary>
    public TimeSpan MinBackoff { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The upper limit of the back-off.</summary>
    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The longest time between two keep-alives; a fifth of the session's time to live if that is shorter.</summary>
    public TimeSpan MaxKeepAliveInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of requests in flight. Further requests wait in the client.</summary>
    public int MaxUnanswered { get; init; } = 512;

    /// <summary>
    /// How far the request numbers of a session may run ahead of its oldest unanswered request. The same in every group: see
    /// <see cref="SessionLimits.Window"/>.
    /// </summary>
    public int Window { get; init; } = TableLimits.Standard.Window;

    /// <summary>The maximum number of acquires that are pending or hold their lock. Further ones are refused at once.</summary>
    public int MaxOperations { get; init; } = 16_384;

    /// <summary>Whether an acquire that is refused for its lock's queue fails with the next tick, instead of at its timeout.</summary>
    public bool FailsEarlyOnHotLock { get; init; }

    /// <summary>The maximum number of unanswered queries. Further ones are refused at once.</summary>
    public int MaxQueries { get; init; } = 1024;

    /// <summary>The maximum size of the commands in one message, in bytes. A single larger command is sent alone.</summary>
    public int MaxMessageBytes { get; init; } = 64 * 1024;

    /// <summary>
    /// The secret shared by operators. It authorizes requests that revoke other clients' locks or sessions. Empty if this client is not an
    /// operator's.
    /// </summary>
    public ClientSecret OperatorSecret { get; init; }

    /// <summary>The time between two keep-alives.</summary>
    public TimeSpan KeepAliveInterval =>
        SessionTimeToLive / 5 < MaxKeepAliveInterval ? SessionTimeToLive / 5 : MaxKeepAliveInterval;
}
