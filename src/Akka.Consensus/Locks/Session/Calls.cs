using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Locks.Session;

/// <summary>The result of an acquire: a handle, or the reason for the failure.</summary>
internal readonly record struct AcquireResult(LockHandle? Handle, NotAcquired? Failure)
{
    /// <summary>The acquire failed.</summary>
    public static AcquireResult Failed(AcquireFailure reason) => new(null, new NotAcquired(0, reason));
}

/// <summary>A request of the API to the client actor.</summary>
/// <param name="Number">Its number. A release has that of its acquire.</param>
internal abstract record Call(long Number) : Actor.INoSerializationVerificationNeeded
{
    /// <summary>Reports an unexpected failure to the caller.</summary>
    public abstract void Fail(Exception failure);
}

/// <summary>Acquires a lock, or several.</summary>
/// <param name="Operation">Its number.</param>
/// <param name="Request">The request to the cluster.</param>
/// <param name="Terms">Its time limits.</param>
/// <param name="Owner">The owner.</param>
/// <param name="Queued">Called with the place in the queue if the request has to wait; may be null.</param>
/// <param name="Result">Completes with the result.</param>
internal sealed record AcquireCall(long Operation, Acquire Request, AcquireTerms Terms, LockOwner Owner, Action<int>? Queued,
    TaskCompletionSource<AcquireResult> Result) : Call(Operation)
{
    public override void Fail(Exception failure) => Result.TrySetException(failure);
}

/// <summary>
/// Has an application's state machine apply a command. The result is a <see cref="CommandAnswered"/> or a <see cref="NotAcquired"/>.
/// </summary>
internal sealed record ApplyCall(long Operation, ApplyCommand Request, TimeSpan Timeout, TaskCompletionSource<IOutcome> Result)
    : Call(Operation)
{
    public override void Fail(Exception failure) => Result.TrySetException(failure);
}

/// <summary>The caller no longer wants the lock, or the answer.</summary>
internal sealed record CancelCall(long Operation) : Call(Operation)
{
    public override void Fail(Exception failure)
    {
        // Nobody waits for it.
    }
}

/// <summary>Releases a lock.</summary>
internal sealed record ReleaseCall(long Operation, string? Note, TaskCompletionSource Result) : Call(Operation)
{
    public override void Fail(Exception failure) => Result.TrySetException(failure);
}

/// <summary>Revokes a lock, or ends a session. The result is null if no answer arrived in time.</summary>
internal sealed record ForceReleaseCall(long Operation, Request Request, TimeSpan Timeout, TaskCompletionSource<bool?> Result)
    : Call(Operation)
{
    public override void Fail(Exception failure) => Result.TrySetException(failure);
}

/// <summary>A question. The result is null if no answer arrived in time.</summary>
internal abstract record QuestionCall(long Number, TimeSpan Timeout, TaskCompletionSource<IQueryAnswer?> Result) : Call(Number)
{
    public sealed override void Fail(Exception failure) => Result.TrySetException(failure);
}

/// <summary>Queries the locks' state machine, at one node only or at the most suitable one.</summary>
internal sealed record QueryCall(Query Query, TimeSpan Timeout, TaskCompletionSource<IQueryAnswer?> Result, NodeId? Only)
    : QuestionCall(Query.Id, Timeout, Result);

/// <summary>Asks a node what it knows of the group.</summary>
internal sealed record StatusCall(long Query, TimeSpan Timeout, TaskCompletionSource<IQueryAnswer?> Result, NodeId? Only = null)
    : QuestionCall(Query, Timeout, Result);

/// <summary>Asks the client itself whether a request for a lock is unfinished: see <see cref="LockClient.HasUnfinished"/>.</summary>
internal sealed record UnfinishedCall(string Name, TaskCompletionSource<bool> Result) : Call(Number: 0)
{
    public override void Fail(Exception failure) => Result.TrySetException(failure);
}

/// <inheritdoc cref="LockClient.CloseOther"/>
internal sealed record CloseOtherCall(SessionId Session, ClientSecret Secret, TaskCompletionSource Result) : Call(Number: 0)
{
    public override void Fail(Exception failure) => Result.TrySetException(failure);
}

/// <summary>Closes the session.</summary>
internal sealed record CloseCall(TaskCompletionSource<bool> Result) : Call(Number: 0)
{
    public override void Fail(Exception failure) => Result.TrySetException(failure);
}
