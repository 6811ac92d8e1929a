using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// The operator. An attacker may acquire any lock and keep it for as long as its session lasts, plus its lock delay. After the faults, this
/// class ends the attackers' sessions that hold or wait for locks of honest clients, and then ends their long delays.
/// </summary>
internal sealed class HostileCleanup(LogCluster cluster)
{
    private const long PollInterval = 100 * Schedule.Millisecond;
    private const long Pause = 400 * Schedule.Millisecond;

    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(2);

    private ClientProcess? _client;
    private long _operation;

    /// <summary>Waits until the faults are over.</summary>
    public void Begin() => cluster.World.Schedule.Poll(PollInterval, () =>
    {
        if (cluster.World.Faults.IsOver)
            Act();
        else
            Begin();
    });

    private void Act()
    {
        var (history, last) = (cluster.Watch.Locks, cluster.Watch.Chosen.Last);
        var sessions = history.At(last).Where(l => IsWanted(l.Key)).SelectMany(l => l.Value.Holders.Concat(l.Value.Waiting))
            .Select(c => c.Owner.Session).Distinct().Where(cluster.IsAttacker).ToList();
        foreach (var session in sessions)
            Ask(new EndSession(session, "warden"));
        foreach (var loss in history.KeptBackAt(last).Where(l => IsWanted(l.Name) && l.Delay > LongestDelay))
            Ask(new ForceRelease(loss.Name, loss.Token, "warden"));
        cluster.World.Schedule.After(Pause, Act);
    }

    private static bool IsWanted(string name) => name.StartsWith("lock-", StringComparison.Ordinal);

    private void Ask(Request request) => (_client ??= cluster.AddClient()).Revoke(++_operation, request);
}
