namespace Akka.Consensus.Simulation.Seats;

/// <summary>Branches that runs should cover.</summary>
internal enum SeatsProbe
{
    HolderLearnedOfItsTakeover,
    WaitingProcessWasKilled,
    ReservationWasInVain,
    VotersSeatWasBorrowed,
    FormerVotersSeatWasBorrowed,
    BorrowerWasKilled,
    DeletedTableWasInsertedAgain,
    TrimmedRowWasInserted,
    LateInsertTookTheRowsOfASuccessor,
    SeatGotANewId,
    RemovedSeatWasTakenForItsTransactions,
    CommitWasCancelled,
    StandbyWasReached,
    FormerPrimaryWasReached,
    LostCommitsWereRecorded,
    DeletedRowsWereRecorded,
    SurvivorExitedForARollback,
    ProcessLeftARestoredDatabase,
    StragglerExitedWithoutARepair,
    VoterFoundItsJournalEmpty,
}

internal static class SeatsProbes
{
    /// <summary>The probes that the reason of a process's exit shows.</summary>
    public static IReadOnlyList<(string Words, SeatsProbe Probe)> ByExitReason { get; } =
    [
        ("was given up", SeatsProbe.HolderLearnedOfItsTakeover),
        ("not available after all", SeatsProbe.ReservationWasInVain),
        ("too few voters still had them", SeatsProbe.SurvivorExitedForARollback),
        ("was restored or replaced", SeatsProbe.ProcessLeftARestoredDatabase),
        ("while this process was paused", SeatsProbe.StragglerExitedWithoutARepair),
        ("has lost the journal", SeatsProbe.VoterFoundItsJournalEmpty),
    ];
}
