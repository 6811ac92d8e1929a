using Akka.Actor;

namespace Akka.Consensus.Actors;

/// <summary>
/// A rate limit for questions that anyone may ask: within each <see cref="Span"/> every asker is answered once, and at most
/// <see cref="MaxAskers"/> of them. Not thread-safe.
/// </summary>
internal sealed class QueryRateLimit
{
    /// <summary>The maximum number of askers that are answered within <see cref="Span"/>.</summary>
    public const int MaxAskers = 64;

    /// <summary>The length of a period. Half of an operator command's retry interval.</summary>
    public static readonly TimeSpan Span = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<IActorRef> _askers = [];
    private TimeSpan? _since;

    /// <summary>Whether the last period has ended. If so, a new one begins now.</summary>
    public bool TryStartPeriod(TimeSpan now)
    {
        if (_since is { } since && now - since < Span)
            return false;
        _since = now;
        _askers.Clear();
        return true;
    }

    /// <summary>Whether to answer this asker.</summary>
    public bool Admits(IActorRef asker) => _askers.Count < MaxAskers && _askers.Add(asker);
}
