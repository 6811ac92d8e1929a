using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>Steers the leadership to a voter on which the most state machines are available. Not thread-safe.</summary>
internal sealed class MachineHandOver(NodeId self, GroupSettings settings)
{
    // In election timeouts: the pause between two hand-overs.
    private const int TimeoutsToHandOver = 2;

    private TimeSpan _handedOverAt = TimeSpan.MinValue;

    /// <summary>How many state machines with a lane a voter is not known to serve.</summary>
    public static int CountStopped(TimeSpan now, IEnumerable<WatchedMachine> machines, NodeId voter) =>
        machines.Count(machine => machine.Own.VersionInEffect > 0 && !machine.IsServedBy(now, voter));

    /// <summary>A voter that serves more state machines than this leader does; null if there is none, or it is too early.</summary>
    public NodeId? FindBetterLeader(TimeSpan now, IReadOnlyCollection<WatchedMachine> machines, Membership membership,
        Func<NodeId, bool> isAlive)
    {
        var timeout = settings.ElectionTimeout;
        if (now < _handedOverAt + TimeoutsToHandOver * timeout || !machines.Any(machine => now - machine.StoppedAt >= timeout))
            return null;
        var best = membership.Voters.Where(isAlive).OrderBy(voter => CountStopped(now, machines, voter)).FirstOrDefault(self);
        if (CountStopped(now, machines, best) >= CountStopped(now, machines, self))
            return null;
        _handedOverAt = now;
        return best;
    }

    /// <summary>Why a voter should not take over from this leader; null if it may.</summary>
    public string? FindObjection(TimeSpan now, IReadOnlyCollection<WatchedMachine> machines, NodeId voter)
    {
        if (CountStopped(now, machines, voter) <= CountStopped(now, machines, self))
            return null;
        var stopped = machines.SelectMany(machine => machine.RecentReports(now))
            .FirstOrDefault(r => r.Node == voter && r is { IsServing: false, Problem.Length: > 0 });
        return stopped is null ? null : $"{voter} cannot become the leader while a state machine is unavailable there. {stopped.Problem}";
    }
}
