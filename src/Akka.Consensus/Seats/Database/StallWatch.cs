using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats.Database;

/// <summary>Tells since when the statements of one thread have got no response. Not thread-safe.</summary>
/// <remarks>A prompt error is a response. A full disk or a missing right affects all replicas, and a restart would not repair it.</remarks>
internal sealed class StallWatch
{
    // Drivers count their timeouts in whole seconds.
    private static readonly TimeSpan ShortestTimeout = TimeSpan.FromSeconds(1);

    // Between two attempts that time out, there is a pause, and other statements may succeed.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(10);

    private Statement? _pending;
    private (TimeSpan First, TimeSpan Last)? _timeouts;

    /// <returns>Null if the thread is not waiting.</returns>
    public TimeSpan? Since(TimeSpan now) =>
        _timeouts is var (first, last) && (_pending?.SentAt ?? now) - last < LongestGap ? first : _pending?.SentAt;

    /// <summary>The pending statement, if there is one, has its result.</summary>
    /// <param name="next">The statement that is sent now; null for none.</param>
    public void Advance(Statement? next)
    {
        if (_pending is { Failure: not null } failed && failed.Duration >= ShortestTimeout)
            _timeouts = (Since(failed.SentAt)!.Value, failed.AnsweredAt);
        _pending = next;
    }

    /// <summary>A whole read or write has succeeded.</summary>
    public void NoteProgress() => _timeouts = null;
}
