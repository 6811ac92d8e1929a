using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// The operator. When the faults are over, he ends the sessions of strangers that hold or await what others want: a stranger may ask for
/// any lock, and keep it for as long as he keeps his session.
/// </summary>
internal sealed class Warden(LogCluster cluster)
{
    private const long Glance = 100 * Schedule.Millisecond;
    private const long Pause = 400 * Schedule.Millisecond;

    private ClientProcess? _client;
    private long _operation;

    /// <summary>Waits until the faults are over.</summary>
    public void Begin() => cluster.World.Schedule.Glance(Glance, () =>
    {
        if (cluster.World.Faults.IsOver)
            Act();
        else
            Begin();
    });

    private void Act()
    {
        var locks = cluster.Watch.Locks.At(cluster.Watch.Chosen.Last).Where(l => l.Key.StartsWith("lock-", StringComparison.Ordinal))
            .SelectMany(l =>
            l.Value.Holders.Concat(l.Value.Waiting)).Select(c => c.Owner.Session).Distinct().Where(cluster.IsStranger).ToList();
        if (locks.Count > 0)
            _client ??= cluster.AddClient();
        foreach (var session in locks)
            _client!.Revoke(++_operation, new EndSession(session, "warden"));
        cluster.World.Schedule.After(Pause, Act);
    }
}
