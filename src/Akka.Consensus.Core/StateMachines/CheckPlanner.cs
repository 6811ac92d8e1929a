using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// Decides when the leader proposes a <see cref="CheckMachine"/>, and with which version. Also frees the name of a retired state machine.
/// </summary>
/// <remarks>
/// The digest of a copy that is flagged as different does not count in later checks, even if a snapshot carries that copy to another node.
/// A check puts a new version into effect only when every voter has reported that version.
/// </remarks>
/// <param name="settings">The limits.</param>
/// <param name="locale">This process's <see cref="MachineTerms.Locale"/>.</param>
internal class CheckPlanner(GroupSettings settings, string locale)
{
    // In election timeouts: how long a check waits for a slow voter and for a slow learner, and how long a failed save backs off.
    private const int TimeoutsForVoter = 120;
    private const int TimeoutsForLearner = 10;
    private const int TimeoutsToRetry = 10;

    // Saving a state takes at most about one part in so many of a voter's time, unless its commands pile up.
    private const int RestAfterSave = 50;

    // The log and the rest of a voter need this much of the heap, however small the states are.
    private const long ReservedHeap = 192 * 1024 * 1024;

    // For the worst case, a map of tiny entries: their objects, two saved forms, and the commands since the older one.
    private const int HeapForASavedByte = 12;

    // A small map keeps working beside a full one.
    private const long MinRoom = 1024 * 1024;

    /// <summary>Proposes the entry that is due, if any.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="machine">The state machine.</param>
    /// <param name="reports">Its recent reports.</param>
    /// <param name="otherBytes">The size of all other state machines. All must fit into one snapshot.</param>
    /// <param name="propose">Proposes an entry, and returns whether it was taken.</param>
    public void Proceed(TimeSpan now, WatchedMachine machine, VoterReports reports, long otherBytes, Func<Command, bool> propose)
    {
        var lastCheck = reports.Own.Load.LastCheck;
        var isUnderWay = machine.Term.Proposed is var (at, before) && before == lastCheck && now - at < settings.ElectionTimeout;
        if (!isUnderWay && FindDue(now, machine, reports, otherBytes) is { } due && propose(due))
            machine.Term.Proposed = (now, lastCheck);
    }

    /// <summary>The version that may take effect. A voter that does not report may have older code.</summary>
    protected virtual int VersionOf(VoterReports reports) => reports.All(_ => true) ? reports.OfVoters.Min(r => r.Version) : 0;

    private MachineCommand? FindDue(TimeSpan now, WatchedMachine machine, VoterReports reports, long otherBytes)
    {
        var own = reports.Own;
        if (own.Condition == StateMachineCondition.Retired)
            return reports.All(r => r.Version == 0) ? new ForgetMachine(own.Name) : null;
        var lowest = own.VersionInEffect > 0 ? own.VersionInEffect : Math.Max(1, own.Load.FirstVersion);
        var version = Math.Max(lowest, VersionOf(reports));
        if (version == own.VersionInEffect && !IsCheckDue(now, machine, reports))
            return null;
        return new CheckMachine(own.Name, new MachineTerms(version, locale, LimitBeside(otherBytes)));
    }

    /// <summary>The limit travels in the log, so all replicas refuse the same writes, whatever their own heaps are.</summary>
    private long LimitBeside(long otherBytes)
    {
        var roomInSnapshot = 3 * settings.MachineBytes - otherBytes;
        var roomInHeap = Math.Max(MinRoom, (settings.HeapBytes - ReservedHeap) / HeapForASavedByte - otherBytes);
        return Math.Clamp(Math.Min(roomInSnapshot, roomInHeap), 0, settings.MachineBytes);
    }

    private bool IsCheckDue(TimeSpan now, WatchedMachine machine, VoterReports reports)
    {
        var (own, timeout) = (reports.Own, settings.ElectionTimeout);
        var backlog = reports.OfVoters.Where(r => r.Condition == StateMachineCondition.Running).Append(own)
            .Max(r => r.KeepsCommandsForLocale ? 0 : r.Backlog);
        var isPilingUp = own.Load.HasChanged && own.IsServing && own.Digest is not null
            && backlog >= Math.Clamp(own.Bytes, settings.MachineBytes / 16, settings.MachineBytes / 2);
        if (!TrySettle(now, machine, reports, mayWaitForLearners: backlog < settings.MachineBytes / 2))
            return false;
        if (isPilingUp)
            return true;
        var rested = now - machine.Settled.At - timeout;
        var saveTime = reports.OfVoters.Append(own).Max(r => r.SaveTime);
        return reports.OfVoters.Any(r => r is { Condition: StateMachineCondition.NotSaved, Digest: null })
            ? rested >= saveTime + (own.Load.HasChanged ? TimeSpan.Zero : TimeoutsToRetry * timeout)
            : own.Load.HasChanged && rested >= RestAfterSave * saveTime;
    }

    /// <summary>The members can compare only the same check, so the next one waits until they have all reported the last.</summary>
    private bool TrySettle(TimeSpan now, WatchedMachine machine, VoterReports reports, bool mayWaitForLearners)
    {
        var lastCheck = reports.Own.Load.LastCheck;
        if (machine.Settled.Check == lastCheck)
            return true;
        machine.Term.Proposed ??= (now, LogIndex.Zero);
        var waited = (now - machine.Term.Proposed.Value.At) / settings.ElectionTimeout;
        var waitsForVoter = waited < TimeoutsForVoter && !reports.OfVoters.All(IsFinished);
        var waitsForLearner = mayWaitForLearners && waited < TimeoutsForLearner && !reports.OfMembers.All(IsFinished);
        if (waitsForVoter || waitsForLearner)
            return false;
        machine.Settled = (lastCheck, now);
        return true;

        bool IsFinished(MachineReport report) => report.Checked >= lastCheck || report.Condition > StateMachineCondition.Differs;
    }
}
