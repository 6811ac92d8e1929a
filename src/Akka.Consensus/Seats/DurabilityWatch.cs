using Akka.Event;

namespace Akka.Consensus.Seats;

/// <summary>
/// Repeats the start's search for asynchronous standbys, and logs each finding once. It has a thread, because the snapshots' database must
/// not delay the renewal of the hold.
/// </summary>
internal sealed class DurabilityWatch(KeeperThread keeper, ILoggingAdapter log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>It runs until the seat is released.</summary>
    public void Start() => new Thread(Run) { IsBackground = true, Name = "akka.consensus.durability" }.UnsafeStart();

    private void Run()
    {
        for (string? logged = null; ;)
        {
            (var known, logged) = (logged, keeper.Database.LossRisk);
            if (logged is not null && logged != known)
                log.Warning("{0}", logged);
            if (keeper.Released.Wait(Interval))
                return;
            try
            {
                keeper.Database.InspectAgain();
            }
            catch (Exception failure) when (failure is IOException or ConsensusConfigurationException)
            {
                // The keeper reports an outage, or a folder of SQLite that has disappeared.
            }
        }
    }
}
