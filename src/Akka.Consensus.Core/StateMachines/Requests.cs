using System.Globalization;
using System.Text;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>The name of a state machine, and the version that a command or query needs.</summary>
/// <remarks>
/// The version travels within the name. A leader of format 2 would drop a field of its own, and have the command applied. An unknown name
/// is refused by the replicas of every format.
/// </remarks>
internal readonly record struct MachineAddress(string Name, int Version)
{
    private const char Separator = '\u001f';

    public static MachineAddress Parse(string text) => text.LastIndexOf(Separator) is > 0 and var at
        && int.TryParse(text.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var version) && version > 1
            ? new MachineAddress(text[..at], version)
            : new MachineAddress(text, Version: 1);

    public override string ToString() => Version > 1 ? string.Create(CultureInfo.InvariantCulture, $"{Name}{Separator}{Version}") : Name;
}

/// <summary>A command for a state machine of the application.</summary>
/// <param name="StateMachine">The state machine, as a <see cref="MachineAddress"/>.</param>
/// <param name="Command">The command.</param>
internal sealed record ApplyCommand(string StateMachine, Value Command) : Request
{
    public override int Size => WireSize.Of(0, StateMachine) + WireSize.Nesting + Command.Length;

    public override bool IsBounded => StateMachineLimits.IsName(StateMachine) && Command.Length <= StateMachineLimits.MaxBytes;

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(8);
        fingerprint.Add(StateMachine);
        fingerprint.Add(Command.Bytes.Span);
    }

    protected override bool PrintMembers(StringBuilder builder)
    {
        builder.Append(StateMachine).Append(", ").Append(Command.Length).Append(" bytes");
        return true;
    }
}

/// <summary>The answer of a state machine of the application.</summary>
internal sealed record CommandResult(Value Result) : Answer
{
    public override int Size => WireSize.Of(1) + Result.Length;

    public override long CountBytes() => Result.Length;

    public override string ToString() => $"CommandResult of {Result.Length} bytes";
}

/// <summary>
/// The state machine threw an exception, or its answer was too long. Changes that it had made before remain, on every replica. The
/// exception is only in the logs of the replicas: its text may differ between them, and an answer must not.
/// </summary>
internal sealed record CommandFailed : Answer;

/// <summary>Why a command or a query did not reach its state machine. The numbers must never change.</summary>
internal enum Refusal
{
    /// <summary>No state machine of this name is installed; or, for a query in format 2, the node cannot run it.</summary>
    NotInstalled = 0,

    /// <summary>The state machine is too far behind the log, or the leader is still installing it.</summary>
    Busy = 1,

    /// <summary>The node does not answer for the state machine: see <see cref="StateMachineCondition"/>.</summary>
    Stopped = 2,

    /// <summary>An operator has retired the state machine.</summary>
    Retired = 3,

    /// <summary>The version that it needs is not in effect.</summary>
    Version = 4,

    /// <summary>A voter keeps too many commands that it could not apply or save.</summary>
    Full = 5,

    /// <summary>The map does not exist, and the command would write nothing to it.</summary>
    NoMap = 6,

    /// <summary>The map does not exist, and the group has <see cref="MapCatalog.MaxMaps"/>.</summary>
    TooManyMaps = 7,

    /// <summary>The answering node has a map of this name with another strategy than Paxos.</summary>
    OtherStrategy = 8,
}

/// <summary>
/// The command or query was refused, and nothing has changed. A client of format 2 sees no reason, and asks again until its timeout.
/// </summary>
internal sealed record NoSuchStateMachine(Refusal Reason = Refusal.NotInstalled) : Answer;

/// <summary>
/// What a leader proposes in place of a command that it refuses. The refusal passes through the log, because an earlier copy of the command
/// may be there: then that one counts.
/// </summary>
internal sealed record RefuseCommand(Refusal Reason) : Request
{
    public override int Size => WireSize.Of(1);

    /// <inheritdoc/>
    /// <remarks>No client may send it: a voter of format 2 could not read it.</remarks>
    public override bool IsBounded => false;

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(30);
        fingerprint.Add((long)Reason);
    }
}

/// <summary>A query for a state machine of the application.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Id">The number of the query. The answer repeats it.</param>
/// <param name="StateMachine">The state machine, as a <see cref="MachineAddress"/>.</param>
/// <param name="Question">The question.</param>
/// <param name="IsLinearizable">Whether the answer must include every change completed before the query.</param>
internal sealed record StateMachineQuery(ClientId Client, long Id, string StateMachine, Value Question, bool IsLinearizable)
    : Query(Client, Id, IsLinearizable)
{
    public override bool IsSound =>
        base.IsSound && StateMachineLimits.IsName(StateMachine) && Question.Length <= StateMachineLimits.MaxBytes;
}

/// <summary>The answer to <see cref="StateMachineQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="Answer">The answer, of the same kinds as for a command.</param>
internal sealed record StateMachineQueryAnswer(long Id, Answer Answer) : ReplicaAnswer, IQueryAnswer
{
    /// <summary>If a map that does not exist has no changes: the question that continues after this answer. It is never sent.</summary>
    public Value? NextQuestion { get; init; }
}
