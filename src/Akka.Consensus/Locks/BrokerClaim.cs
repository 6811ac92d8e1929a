using System.Diagnostics.CodeAnalysis;
using Akka.Actor;

namespace Akka.Consensus.Locks;

/// <summary>An actor's acquire through the broker, until the lock is released or lost.</summary>
/// <param name="owner">The actor.</param>
/// <param name="request">Its request.</param>
[SuppressMessage("Design", "CA1001",
    Justification = "The source has no timer, and nobody waits for its handle: there is nothing to dispose of.")]
internal sealed class BrokerClaim(IActorRef owner, LockBroker.Acquire request)
{
    private readonly CancellationTokenSource _cancel = new();

    public IActorRef Owner => owner;

    public LockBroker.Acquire Request => request;

    public string Name => request.Name;

    /// <summary>Its place in the queue; null if the owner has not been told one.</summary>
    public int? Position { get; set; }

    /// <summary>The lock; null while it waits.</summary>
    public LockHandle? Handle { get; set; }

    /// <summary>Whether the owner was told that the lock is suspended.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>How many times the owner has requested the release in progress; 0 if there is none.</summary>
    public int Releases { get; set; }

    /// <summary>The owner's next acquire, which starts when the release is complete.</summary>
    public LockBroker.Acquire? Next { get; set; }

    public LockBroker.Granted Grant =>
        new(Name, Handle!.Token) { Tokens = Handle.Tokens, Message = Handle.Message, LostToken = Handle.Lost };

    /// <summary>Acquires the lock.</summary>
    /// <returns>The lock, or the message that the owner gets instead.</returns>
    public async Task<(LockHandle? Handle, object? Refusal)> AskAsync(IReplicatedLocks locks, LockClientSettings settings,
        Action<int> queued)
    {
        try
        {
            var options = request.Options with { Label = request.Options.Label ?? owner.Path.ToStringWithoutAddress() };
            var asked = (ReplicatedLock)(request.Demands is [{ Permits: 0 }]
                ? locks.Get(Name, options with { Mode = request.Demands[0].Mode })
                : locks.GetAll(request.Demands, options));
            var result = await asked.AskAsync(request.Timeout, queued, _cancel.Token).ConfigureAwait(false);
            return result switch
            {
                { Handle: { State: LockState.Lost } lost } =>
                    (null, new LockBroker.Failed(Name, $"'{Name}' was granted, but was lost immediately ({lost.Loss!.Reason}).")),
                { Handle: { } held } => (held, null),
                { Failure: { } failure } when AcquireFailures.IsHeldByAnother(failure) =>
                    (null, new LockBroker.Denied(Name, failure.Detail is "" ? null : failure.Detail)),
                _ => (null, Failed(AcquireFailures.Of(result.Failure!, Name, request.Timeout, settings, _cancel.Token))),
            };
        }
        catch (Exception failure)
        {
            return (null, Failed(failure));
        }
    }

    /// <summary>The owner no longer wants the lock: cancels the acquire, or releases the lock.</summary>
    public void Abandon()
    {
        _cancel.Cancel();
        _ = Handle?.ReleaseAsync();
    }

    private LockBroker.Failed Failed(Exception cause) => new(Name, cause.Message) { Cause = cause };
}
