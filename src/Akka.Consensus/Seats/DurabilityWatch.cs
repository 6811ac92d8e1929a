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
        string? logged = null;
        do
        {
            var risk = keeper.Database.LossRisk;
            if (risk is not null && risk != logged)
                log.Warning("{0}", risk);
            logged = risk;
        }
        while (InspectAfterInterval());
    }

    /// <returns>False if the seat was released.</returns>
    private bool InspectAfterInterval()
    {
        if (keeper.Released.Wait(Interval))
            return false;
        try
        {
            keeper.Database.InspectAgain();
        }
        catch (IOException)
        {
            // The keeper reports an outage.
        }

        return true;
    }
}
