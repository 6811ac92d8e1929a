namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Branches of the nodes themselves that runs should reach. Each subject has further probes in its own enumeration. A campaign fails if it
/// never hits one of its probes, because its faults are too mild.
/// </summary>
internal enum Probe
{
    CrashLostUnwrittenEvents,
    RoleRestartedAlone,
    QuorumWasDown,
    MessageOutlivedTheProcessItWasFor,
    FailedWriteWasStoredAllTheSame,
    FailedWriteWasStoredLater,
    WriteFoundItsPlaceTaken,
    WriteFailedOnAFullDisk,
    JournalWasReadBetweenTwoStepsOfADeletion,
    RowsWereDeletedWhileTheyWereRead,
    JournalThatWasSetBackWasRefused,
    FlippedBitInAJournalWasRefused,
    FalseSenderWasRefused,
}

/// <summary>How often each probe was hit.</summary>
internal sealed class Probes
{
    private readonly Dictionary<Enum, long> _hits = [];

    public long this[Enum probe] => _hits.GetValueOrDefault(probe);

    public void Hit(Enum probe) => _hits[probe] = this[probe] + 1;

    public void Add(Probes others)
    {
        foreach (var (probe, hits) in others._hits)
            _hits[probe] = this[probe] + hits;
    }
}
