using System.Text;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>A command for a state machine of the application.</summary>
/// <param name="StateMachine">The name of the state machine.</param>
/// <param name="Command">The command.</param>
internal sealed record ApplyCommand(string StateMachine, Value Command) : Request
{
    /// <inheritdoc/>
    public override int Size => WireSize.Of(0, StateMachine) + WireSize.Nesting + Command.Length;

    /// <inheritdoc/>
    public override bool IsBounded => StateMachineLimits.IsName(StateMachine) && Command.Length <= StateMachineLimits.MaxBytes;

    /// <inheritdoc/>
    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(8);
        fingerprint.Add(StateMachine);
        fingerprint.Add(Command.Bytes.Span);
    }

    /// <inheritdoc/>
    protected override bool PrintMembers(StringBuilder builder)
    {
        builder.Append(StateMachine).Append(", ").Append(Command.Length).Append(" bytes");
        return true;
    }
}

/// <summary>The answer of a state machine of the application.</summary>
internal sealed record CommandResult(Value Result) : Answer
{
    /// <inheritdoc/>
    public override int Size => WireSize.Of(1) + Result.Length;

    /// <inheritdoc/>
    public override long CountBytes() => Result.Length;

    /// <inheritdoc/>
    public override string ToString() => $"CommandResult of {Result.Length} bytes";
}

/// <summary>
/// The state machine threw an exception, or its answer was too long. Changes that it had made before remain, on every replica. The
/// exception is only in the logs of the replicas: its text may differ between them, and an answer must not.
/// </summary>
internal sealed record CommandFailed : Answer;

/// <summary>No state machine of this name is installed; or, for a query, the node cannot run it. Nothing has changed.</summary>
internal sealed record NoSuchStateMachine : Answer;

/// <summary>A query for a state machine of the application.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Id">The number of the query. The answer repeats it.</param>
/// <param name="StateMachine">The name of the state machine.</param>
/// <param name="Question">The question.</param>
/// <param name="IsLinearizable">Whether the answer must include every change completed before the query.</param>
internal sealed record StateMachineQuery(ClientId Client, long Id, string StateMachine, Value Question, bool IsLinearizable)
    : Query(Client, Id, IsLinearizable)
{
    /// <inheritdoc/>
    public override bool IsSound =>
        base.IsSound && StateMachineLimits.IsName(StateMachine) && Question.Length <= StateMachineLimits.MaxBytes;
}

/// <summary>The answer to <see cref="StateMachineQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="Answer">The answer, of the same kinds as for a command.</param>
internal sealed record StateMachineQueryAnswer(long Id, Answer Answer) : ReplicaAnswer, IQueryAnswer;
