using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus;

/// <summary>
/// A term as leader. It ends when the leader resigns or loses it. A leader learns of the loss before another one is elected, if necessary
/// by its own clock. Thread-safe.
/// </summary>
/// <remarks>
/// The process may pause between a check of this object and the action that follows. If two leaders must never do something, check the
/// <see cref="Term"/> at the resource.
/// </remarks>
public sealed class Leadership : IAsyncDisposable
{
    private readonly LockHandle _handle;

    internal Leadership(string election, string value, LockHandle handle)
    {
        Election = election;
        Value = value;
        _handle = handle;
    }

    /// <summary>The election's name.</summary>
    public string Election { get; }

    /// <summary>The value with which the leader campaigned.</summary>
    public string Value { get; }

    /// <summary>A fencing token, higher than that of every earlier leader.</summary>
    public FencingToken Term => _handle.Token;

    /// <summary>
    /// The payload of the previous leader's resignation. Null if it gave none, lost the leadership, or resigned while no candidate waited.
    /// </summary>
    public string? Inherited => _handle.Message;

    /// <inheritdoc cref="LockHandle.Lost"/>
    public CancellationToken Lost => _handle.Lost;

    /// <summary>Why the leadership was lost; null if it was not.</summary>
    public Loss? Loss => _handle.Loss;

    /// <summary>The present state of the leadership.</summary>
    public LockState State => _handle.State;

    internal LockHandle Handle => _handle;

    /// <inheritdoc cref="LockHandle.StatesAsync"/>
    public IAsyncEnumerable<LockState> StatesAsync(CancellationToken cancellationToken = default) => _handle.StatesAsync(cancellationToken);

    /// <summary>Asks the cluster whether this leader still leads (a linearizable read).</summary>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    public Task<bool> ConfirmAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _handle.ConfirmAsync(timeout, cancellationToken);

    /// <summary>
    /// Resigns in favour of the next candidate. Completes when the cluster confirms it, or when the leadership is lost. Further calls have
    /// no effect.
    /// </summary>
    /// <param name="payload">Data for the next leader's <see cref="Inherited"/>: at most 1024 characters. It is dropped if no candidate
    /// waits.</param>
    /// <param name="cancellationToken">Stops waiting, but not the resignation.</param>
    public Task ResignAsync(string? payload = null, CancellationToken cancellationToken = default) =>
        payload is null ? _handle.ReleaseAsync(cancellationToken) : _handle.ReleaseAsync(payload, cancellationToken);

    /// <summary>Resigns. Waits for the cluster for <c>request-timeout</c> at most, and never throws.</summary>
    public ValueTask DisposeAsync() => _handle.DisposeAsync();
}
