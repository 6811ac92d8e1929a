using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>Decides whether the leader admits a command: only if it is applied soon, and every voter has room for it.</summary>
internal class CommandAdmission(GroupSettings settings)
{
    /// <summary>Whether a node has no room for further commands.</summary>
    public static bool KeepsTooMany(MachineReport report, GroupSettings settings) =>
        report.Backlog > (report.KeepsCommandsForLocale ? MissingLocale.MaxKept(report.Limit, settings) : settings.MachineBytes);

    /// <summary>Counts a command as admitted, or returns why it is refused.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="machine">Its state machine.</param>
    /// <param name="membership">The members.</param>
    /// <param name="isOldest">Whether it is the first request of its session after the acknowledged ones.</param>
    public Refusal? Admit(TimeSpan now, WatchedMachine machine, Membership membership, bool isOldest)
    {
        var own = machine.Own;
        if (!own.IsServing)
            return own.Condition == StateMachineCondition.Retired ? Refusal.Retired : Refusal.Stopped;
        if (own.VersionInEffect == 0)
            return Refusal.Busy;

        // A slow learner must delay nobody.
        foreach (var report in machine.RecentReports(now))
        {
            if (KeepsTooMany(report, settings) && (report.Node == own.Node || membership.IsVoter(report.Node)))
                return report.Condition == StateMachineCondition.Running ? Refusal.Busy : Refusal.Full;
        }

        // The oldest request of a session lets its client acknowledge the results that it has.
        var hasRoom = isOldest || own.Load.ResultBytes < settings.MachineBytes / 2;
        if (!hasRoom || IsTooLate(own.Load.Lag + machine.Admitted * own.Load.Cost))
            return Refusal.Busy;
        machine.Admitted++;
        return null;
    }

    /// <summary>Whether a command that waits this long is refused.</summary>
    protected virtual bool IsTooLate(TimeSpan lag) => lag > settings.ElectionTimeout / 2;
}
