using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>When a witness reports a process.</summary>
internal enum Evidence
{
    None,
    Exit,

    /// <summary>A mutant: a process that does not respond may still hold its locks.</summary>
    Pause,
}

/// <summary>Reports a process immediately, or when its successor already runs. It may be killed during the report.</summary>
internal static class SimulatedWitness
{
    public static void Report(AkkaCluster cluster, SimulatedMember member)
    {
        var (random, schedule) = (cluster.World.Random, cluster.World.Schedule);
        if (member.Client.Session is not { } session)
            return;
        foreach (var host in cluster.Hosts)
            host.Member.Disconnected(member);
        schedule.After(random.Percent(70) ? 1 : random.Between(1, 2 * cluster.TimeToLive), () =>
        {
            var witness = cluster.Log.AddClient();
            witness.CloseOther(session, member.Client.Secret);
            witness.Acquire(1, new Acquire(ClusterLocks.Downed(member.Id), Waits: true) { Value = ClusterLocks.Exited }, null);
            schedule.After(random.Between(1, random.Percent(30) ? Schedule.Second / 5 : 2 * cluster.TimeToLive), () => witness.Crash());
        });
    }
}
