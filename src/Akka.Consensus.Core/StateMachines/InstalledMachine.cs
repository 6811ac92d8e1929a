using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>A state machine that the log has installed, on one replica. Not thread-safe.</summary>
/// <param name="name">Its name.</param>
/// <param name="kind">Its kind according to the log.</param>
/// <param name="known">What this node has registered under the name, of whatever kind; null for nothing.</param>
internal sealed class InstalledMachine(string name, string kind, RegisteredStateMachine? known)
{
    public string Name => name;

    public string Kind => kind;

    /// <summary>Null if this node cannot run it.</summary>
    public RegisteredStateMachine? Registered { get; } = known?.Kind == kind ? known : null;

    /// <summary>
    /// The instance that the learner calls itself, as format 2 demands. Null before the first command, because a state machine that was
    /// never used need not be registered; and null again from the first check.
    /// </summary>
    public MachineRunner? Inline { get; set; }

    /// <summary>Null before the first check, and after the retirement.</summary>
    public MachineLane? Lane { get; set; }

    public bool IsRetired { get; set; }

    /// <summary>The open sessions that have sent commands to the lane.</summary>
    public SortedSet<SessionId> Sessions { get; } = [];

    /// <summary>The last result of comparing digests. Only <see cref="StateMachineCondition.Differs"/> is kept in snapshots.</summary>
    public StateMachineCondition Verdict { get; set; }

    /// <summary>The repair that this replica has still to carry out, and its log index; null for none. Not kept in snapshots.</summary>
    public (NodeId Source, LogIndex Index)? Repair { get; set; }

    /// <summary>The round and the log index of the last hold. Not kept in snapshots, so a later process cannot confirm it.</summary>
    public (LogIndex Round, LogIndex Entry)? Hold { get; set; }

    /// <summary>See <see cref="MachineLoad.Handled"/>.</summary>
    public long Handled { get; set; }

    /// <summary>What this node lacks.</summary>
    public string Lack => $"The log has commands for the state machine '{name}' of the kind {kind}, but this node "
        + (known is null ? "has no state machine with that name" : $"has registered a {known.Kind} under that name")
        + $". Register {kind} as '{name}', as on the other voters, and restart the node.";

    /// <summary>How it is, and what to do about it.</summary>
    public (StateMachineCondition Condition, string Problem) ConditionAt(TimeSpan now)
    {
        if (IsRetired)
            return (StateMachineCondition.Retired, "");
        if (Lane is null)
            return (StateMachineCondition.Running, "");

        // A new state machine reaches the voters one by one. That is no problem before it is used.
        if (Registered is null && Lane.Copy.IsUnused)
            return (StateMachineCondition.Missing, "");
        if (Registered is null)
            return (StateMachineCondition.Missing, Lack);
        var found = Lane.FindObstacle(now) ?? (Verdict, Lane.Saver.Failure) switch
        {
            (StateMachineCondition.Differs, _) => (Verdict, $"The state machine '{name}' is unavailable on this node, because its state "
                + $"differs from that of a majority of the voters. Run `akka-consensus state-machines repair {name}` to copy their state."),
            (StateMachineCondition.Disputed, _) => (Verdict, $"The state machine '{name}' has different states on the voters, and no "
                + "majority agrees. "
                + $"Make it deterministic, then choose a state with `akka-consensus state-machines repair {name} --from`."),
            (_, { } failure) => (StateMachineCondition.NotSaved, $"{PlainText.Shorten(failure, MachineReport.MaxProblemLength / 2)} Its "
                + "commands are kept until it can be saved, and new ones are refused when there are too many. "
                + "Fix the state or its serializer."),
            _ => (StateMachineCondition.Running, ""),
        };
        return Lane.MissingLocale?.AddTo(found) ?? found;
    }

    /// <summary>The report for the proposers.</summary>
    public MachineReport Report(TimeSpan now, NodeId self, long resultBytes)
    {
        var (condition, problem) = ConditionAt(now);
        var report = new MachineReport(self, name, condition)
        {
            Problem = PlainText.Shorten(problem, MachineReport.MaxProblemLength),
            Version = Registered?.Version ?? 0,
            Load = new MachineLoad { Handled = Handled, FirstVersion = Registered?.FirstVersion ?? 1 },
        };
        return Lane is not { Copy: var copy, Saver: var saver } lane ? report : report with
        {
            VersionInEffect = lane.Terms.Version,
            Bytes = copy.Saved?.Length ?? 0,
            Limit = lane.Terms.Limit,
            Backlog = copy.Backlog,
            Checked = saver.Checked,
            Digest = saver.Digest,
            SaveTime = saver.Time,
            LacksLocale = lane.MissingLocale is not null,
            Warning = lane.MissingLocale?.Problem ?? "",
            IsSuspect = Verdict == StateMachineCondition.Differs,
            StuckAt = lane.FindStuck(now),
            Load = new MachineLoad(lane.LagAt(now), lane.Cost, resultBytes, lane.LastCheck,
                HasChanged: copy.Steps is [.., var last] && last.Index > lane.LastCheck, Handled),
        };
    }
}
