namespace Akka.Consensus.Simulation.Seats;

/// <summary>Branches that runs should cover.</summary>
internal enum SeatsProbe
{
    HolderLearnedOfItsTakeover,
    WaitingProcessWasKilled,
    ReservationWasInVain,
    LearnerRestartedForAVotersSeat,
    DeletedTableWasInsertedAgain,
    TrimmedRowWasInserted,
    LateInsertTookTheRowsOfASuccessor,
    SeatGotANewId,
    RemovedSeatWasTakenForItsTransactions,
    OlderTableWasNoticed,
    MissingRowsWereNoticed,
}

internal static class SeatsProbes
{
    /// <summary>The probes that the reason of a process's exit shows.</summary>
    public static IReadOnlyList<(string Words, SeatsProbe Probe)> ByLoss { get; } =
    [
        ("was given up", SeatsProbe.HolderLearnedOfItsTakeover),
        ("not available after all", SeatsProbe.ReservationWasInVain),
        ("free voter's seat", SeatsProbe.LearnerRestartedForAVotersSeat),
        ("older table", SeatsProbe.OlderTableWasNoticed),
        ("lacks the last rows", SeatsProbe.MissingRowsWereNoticed),
    ];
}
