using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Core.Replica;

/// <summary>
/// Knows which commands this node may have completed, and confirms a <see cref="HoldCommand"/> only for another one. Every result, answer
/// to a query and saved state begins as a completed command on some node, so nothing else needs to be tracked. Not thread-safe.
/// </summary>
internal class MachineWitness(NodeId self, Learner learner, StateMachineTable table)
{
    // By name, because another node's snapshot replaces the lanes.
    private readonly Dictionary<string, LogIndex> _completed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LogIndex> _completedBefore = new(StringComparer.Ordinal);

    /// <summary>Whether the group has registered this node's journal.</summary>
    public bool IsAdmitted { get; set; }

    /// <summary>
    /// Whether the lanes may run. A node must not pass a held command before it knows of the hold. A member that has confirmed finds the
    /// hold in its snapshot. A later member reads the hold before the entry that adds it, and one that has lost its disk reads the hold
    /// before its enrollment.
    /// </summary>
    public bool MayRun => learner.Membership is not { Level: >= Versions.Fourth } membership
        || (membership.Find(self) is not null && (IsAdmitted || table.EnrolledAt is not null));

    /// <summary>A job counts, so its lane has completed the steps up to an index.</summary>
    public void Observe(Batch batch, LogIndex upTo)
    {
        _completed[batch.Name] = LogIndex.Max(_completed.GetValueOrDefault(batch.Name), upTo);
        if (batch.Runner.CompletedBefore is { } before)
            _completedBefore.TryAdd(batch.Name, before);
    }

    /// <summary>Adds to a report what the leader needs for a skip.</summary>
    public MachineReport Attest(InstalledMachine machine, MachineReport report)
    {
        var (held, unknownUpTo) = (machine.Lane?.Copy.Held, FindUnknownUpTo(machine));
        var hasNoResult = held > unknownUpTo && held > _completed.GetValueOrDefault(machine.Name);

        // The hold must be in the stored snapshot, or a later process could pass the command before it reads the hold again.
        return report with
        {
            NewInstance = table.EnrolledAt is null ? table.Instance : 0,
            UnknownUpTo = unknownUpTo,
            IsHeld = held is not null,
            ConfirmedRound = hasNoResult && machine.Hold is var (round, entry) && learner.DurableUpTo >= entry ? round : LogIndex.Zero,
            Load = report.Load with { Revision = learner.Membership?.Revision ?? 0 },
        };
    }

    /// <summary>The last command that an earlier process of this node, or a member that has left, may have completed.</summary>
    protected virtual LogIndex FindUnknownUpTo(InstalledMachine machine)
    {
        // An earlier process knew only entries before this one's enrollment. The shell may have recorded how far it really got.
        var byEarlierProcess = table.EnrolledAt ?? new LogIndex(Command.MaxNumber);
        if (IsAdmitted && _completedBefore.TryGetValue(machine.Name, out var recorded) && recorded < byEarlierProcess)
            byEarlierProcess = recorded;

        // A member that has left ran no lane after the entry that removed it.
        return LogIndex.Max(byEarlierProcess, learner.MembershipSince);
    }
}
