using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Fencing;

/// <summary>
/// Guards a resource in memory: rejects a token that is lower than one it has accepted. An equal token is accepted, because an owner may
/// write many times. Thread-safe.
/// </summary>
/// <remarks>
/// After a token is accepted, a newer owner on another thread may act before its work is done. So do critical work within
/// <see cref="Accept(FencingToken, Action)"/>, or in an actor behind a <see cref="FencedReceiver"/>. The guard remembers only as long as it
/// exists. If the resource outlives the process, store the newest token with its data, for instance with a <see cref="SqlFencingGuard"/>.
/// </remarks>
public sealed class FencingGuard
{
    private readonly Lock _lock = new();
    private readonly string? _resource;
    private FencingToken _newest;

    /// <summary>Creates a guard that has accepted no token yet.</summary>
    /// <param name="resource">The resource's name in exceptions; null for none.</param>
    public FencingGuard(string? resource = null) => _resource = resource;

    /// <summary>The newest token that was accepted; null if there was none.</summary>
    public FencingToken? Newest
    {
        get
        {
            lock (_lock)
                return _newest.IsGranted() ? _newest : null;
        }
    }

    /// <summary>Accepts the token if it is at least as new as all that were accepted before; else returns false.</summary>
    /// <exception cref="ArgumentOutOfRangeException">No grant has this token: it is not positive.</exception>
    public bool TryAccept(FencingToken token)
    {
        token.MustBeGranted();
        lock (_lock)
        {
            if (token < _newest)
                return false;
            _newest = token;
            return true;
        }
    }

    /// <summary>Accepts the token, or throws.</summary>
    /// <exception cref="StaleTokenException">A newer token has been accepted.</exception>
    /// <exception cref="ArgumentOutOfRangeException">No grant has this token: it is not positive.</exception>
    public void Accept(FencingToken token) => Accept(token, static () => { });

    /// <summary>
    /// Accepts the token and runs the work before any other token is checked; or throws, and does not run the work. Keep the work short,
    /// because all other callers wait for it. If the work throws, the token stays accepted.
    /// </summary>
    /// <exception cref="StaleTokenException">A newer token has been accepted.</exception>
    /// <exception cref="ArgumentOutOfRangeException">No grant has this token: it is not positive.</exception>
    public void Accept(FencingToken token, Action work)
    {
        ArgumentNullException.ThrowIfNull(work);
        token.MustBeGranted();
        lock (_lock)
        {
            if (token < _newest)
                throw new StaleTokenException(_resource, token, _newest, RefusalText.ResetInMemory);
            _newest = token;
            work();
        }
    }
}
