using Akka.Event;

namespace Akka.Consensus.Seats;

/// <summary>
/// Repeats the start's search for asynchronous standbys. A running replica continues beside one, so without this, the operator would learn
/// of it only when the next start is refused. It has a thread, because the snapshots' database must not delay the renewal of the hold.
/// </summary>
internal sealed class DurabilityWatch(KeeperThread keeper, ILoggingAdapter log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>It runs until the seat is released.</summary>
    public void Start() => new Thread(Run) { IsBackground = true, Name = "akka.consensus.durability" }.UnsafeStart();

    private void Run()
    {
        while (!keeper.Released.Wait(Interval))
        {
            var known = keeper.Plugins.LossRisk;
            try
            {
                keeper.Plugins.InspectAgain();
            }
            catch (IOException)
            {
                // The keeper reports an outage.
            }

            if (keeper.Plugins.LossRisk is { } risk && risk != known)
                log.Warning("{0}", risk);
        }
    }
}
