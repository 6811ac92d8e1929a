using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;

namespace Akka.Consensus;

public sealed partial class ReplicatedLocks
{
    /// <summary>Has an application's state machine apply a command, in the session that the locks use.</summary>
    /// <returns>A <see cref="CommandAnswered"/> or a <see cref="NotAcquired"/>.</returns>
    internal async Task<IOutcome> ApplyAsync(ApplyCommand request, TimeSpan limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!_acquires.TryEnter())
            return new NotAcquired(0, AcquireFailure.TooManyHere);
        var call = new ApplyCall(NextId(), request, limit,
            new TaskCompletionSource<IOutcome>(TaskCreationOptions.RunContinuationsAsynchronously));
        _client.Tell(call);
        using var registration = CancelWith(call.Operation, call.Result, cancellationToken);
        return await _end.UnlessAsync(call.Result.Task).ConfigureAwait(false);
    }
}
