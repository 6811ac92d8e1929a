using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

// From format 3 on, each state machine of the application runs apart from the log, in a lane of its own.
//
//   leader --CheckMachine--> the log                 each replica saves the state at that index, and computes its digest
//   learner --MachineReports--> every proposer       digests, versions, sizes and problems
//   proposer --MachineVerdict--> its learner         whether this node has the majority's digest
//   client --ManageMachine--> leader --RetireMachine, RepairMachine--> the log; leader --MachineManaged--> client
//
// From format 4 on, an operator's skip takes these steps.
//
//   leader --EnrollInstance--> the log               after each start of a member: its process knows all that the node did after this entry
//   leader --HoldCommand--> the log                  each lane stops, and each member stores a snapshot
//   learner --MachineReports--> every proposer       the member has not completed the command
//   leader --SkipCommand--> the log                  if every member has confirmed that; otherwise ResumeMachine

/// <summary>An entry about one state machine. Only leaders propose it.</summary>
internal abstract record MachineCommand(string Name) : Command
{
    /// <summary>Identifies the operator's request that this entry carries out; 0 for none.</summary>
    public long Request { get; init; }

    public override int Size => WireSize.Nesting + WireSize.Of(4, Name, Text);

    /// <summary>Its text besides the name; empty for none.</summary>
    protected virtual string Text => "";

    /// <summary>Its kind, and its numbers.</summary>
    protected abstract (int Kind, long First, long Second) Numbers { get; }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        var (kind, first, second) = Numbers;
        foreach (var number in (ReadOnlySpan<long>)[kind, first, second, Request])
            fingerprint.Add(number);
        fingerprint.Add(Name);
        fingerprint.Add(Text);
    }
}

/// <summary>
/// Sets the terms of a state machine, and has every replica save it. The first one moves it into its lane, and fixes its locale.
/// </summary>
internal sealed record CheckMachine(string Name, MachineTerms Terms) : MachineCommand(Name)
{
    protected override string Text => Terms.Locale;

    protected override (int, long, long) Numbers => (31, Terms.Version, Terms.Limit);
}

/// <summary>The command at an earlier index counts as failed, and is not applied.</summary>
internal sealed record SkipCommand(string Name, LogIndex Index) : MachineCommand(Name)
{
    protected override (int, long, long) Numbers => (32, Index.Value, 0);
}

/// <summary>Stops the lanes, so that no member completes a command while the leader asks whether one has.</summary>
/// <param name="Name">The state machine.</param>
/// <param name="Index">The command.</param>
/// <param name="Round">Identifies this hold in confirmations. It is higher than that of every earlier hold.</param>
internal sealed record HoldCommand(string Name, LogIndex Index, LogIndex Round) : MachineCommand(Name)
{
    protected override (int, long, long) Numbers => (36, Index.Value, Round.Value);
}

/// <summary>Ends a hold without a skip.</summary>
internal sealed record ResumeMachine(string Name) : MachineCommand(Name)
{
    protected override (int, long, long) Numbers => (37, 0, 0);
}

/// <summary>Names a running process. No earlier process of its node can have seen this entry, or any later one.</summary>
internal sealed record EnrollInstance(string Name, long Instance) : MachineCommand(Name)
{
    protected override (int, long, long) Numbers => (38, Instance, 0);
}

/// <summary>Drops the state. The name stays taken, or a voter that still has it registered would install it again, empty.</summary>
internal sealed record RetireMachine(string Name) : MachineCommand(Name)
{
    protected override (int, long, long) Numbers => (33, 0, 0);
}

/// <summary>Frees the name of a retired state machine, which no voter has registered any more.</summary>
internal sealed record ForgetMachine(string Name) : MachineCommand(Name)
{
    protected override (int, long, long) Numbers => (34, 0, 0);
}

/// <summary>Every replica takes the state of one node, unless it had the same digest at the same check.</summary>
internal sealed record RepairMachine(string Name, NodeId Source, LogIndex Checked, long Digest) : MachineCommand(Name)
{
    protected override string Text => Source.Value;

    protected override (int, long, long) Numbers => (35, Checked.Value, Digest);
}

/// <summary>From a learner to the proposers: how some of its state machines are.</summary>
internal sealed record MachineReports(IReadOnlyList<MachineReport> Reports) : IMessage
{
    /// <summary>The largest number of reports in one message.</summary>
    public const int MaxReports = 256;
}

/// <summary>From a proposer to the learner on its node: the result of comparing digests.</summary>
/// <param name="Name">The state machine.</param>
/// <param name="Checked">The check whose digests were compared.</param>
/// <param name="Digest">This node's digest.</param>
/// <param name="Condition">Running, disputed or differing.</param>
internal sealed record MachineVerdict(string Name, LogIndex Checked, long Digest, StateMachineCondition Condition) : IMessage
{
    /// <inheritdoc cref="VoterReports.IsConfirmed"/>
    public bool IsConfirmed { get; init; }
}

/// <summary>What an operator wants for a state machine. The numbers must never change.</summary>
internal enum MachineAction
{
    Skip = 0,
    Retire = 1,
    Repair = 2,
}

/// <summary>Asks the leader to act on a state machine. The client repeats it until the answer says that it is done.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Number">The client's number for this message.</param>
/// <param name="Request">Identifies the request, also when it is repeated with another number. Not 0.</param>
/// <param name="Name">The state machine.</param>
/// <param name="Action">What to do.</param>
internal sealed record ManageMachine(ClientId Client, long Number, long Request, string Name, MachineAction Action)
    : OperatorRequest(Client, Number)
{
    /// <summary>The command to skip.</summary>
    public LogIndex Index { get; init; }

    /// <summary>The member whose state repairs the others; null for one of the majority.</summary>
    public NodeId? Source { get; init; }

    public override bool IsSound => base.IsSound && Request > 0 && Command.IsInRange(Request) && StateMachineLimits.IsName(Name)
        && Enum.IsDefined(Action) && Command.IsInRange(Index.Value) && Source?.IsSound != false;
}

/// <summary>Whether the request is in the log, and applied on the leader. After a repair the other nodes may still be fetching.</summary>
internal sealed record MachineManaged(long Number, bool IsDone) : IReply;
