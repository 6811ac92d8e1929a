namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The conditions under which an oracle accepts what it otherwise forbids, or does not judge a run. Each states its precise cause.
/// A campaign reports in how many seeds each was used, because an excuse that is too wide hides the faults that its oracle should find.
/// </summary>
internal enum Excuse
{
    /// <summary>L3, L10: a holder's clock is slower than a voter's by more than the client allows for.</summary>
    DriftExceedsTheBound,

    /// <summary>A2: a node that has computed otherwise, or has the state of one that did, answers or saves before it is flagged.</summary>
    StateDiffersUntilCompared,

    /// <summary>A3: a correct copy is flagged because a majority of the voters is wrong, or is in dispute because a voter is.</summary>
    WrongVotersOutvoteACopy,

    /// <summary>A5: a node is outdated because an operator gave it older code than it had.</summary>
    CodeWasRolledBack,

    /// <summary>A7: a learner keeps too many commands. The leader refuses commands only for the sake of voters.</summary>
    LearnerKeepsMoreCommands,

    /// <summary>L3, L10: an operator has force-released this very hold or ended its session, and the holder does not know yet.</summary>
    HolderIsNotYetNotified,

    /// <summary>M6: an acknowledged entry is on fewer than a majority of the disks, and the missing copies were on lost journals.</summary>
    JournalWithTheEntryWasLost,

    /// <summary>S1: two snapshots of one index differ in their bytes after a state machine got a lane. Their content is compared.</summary>
    StateMachinesAreSavedApart,

    /// <summary>S2: a log over its size limit is trimmed beyond the node's own snapshot.</summary>
    LogExceedsItsLimitWithoutSnapshot,

    /// <summary>B1: the log of a sole voter exceeds its size limit, because no other node's snapshot can replace it.</summary>
    SoleVoterCannotTrim,

    /// <summary>Liveness: a requirement is met late, within the round trips that tiny messages add.</summary>
    MessagesAreTiny,

    /// <summary>Liveness: requests are answered late, within the back-off from a leader that has no room for them all.</summary>
    LeaderIsOverloaded,

    /// <summary>Liveness: a voter is behind, and has no link to the leader.</summary>
    VoterCannotReachTheLeader,

    /// <summary>Not measured: the hand-over of a dead session's lock, because any session may expire during an election.</summary>
    SessionIsShorterThanAnElection,

    /// <summary>Not measured: a change of leader, because no other voter may lead, or too few would remain.</summary>
    NoOtherVoterCanLead,

    /// <summary>Not measured: a fast change of leader, because a voter reaches only one other, and may be the one that is asked.</summary>
    PartitionIsPartial,

    /// <summary>Not measured: a fast change of leader, because a voter must first restart after a failed write.</summary>
    VoterMustRestart,

    /// <summary>Not measured: the effects of suspicions, because a voter's clock is outside the drift bound.</summary>
    VoterClockIsOutsideTheBound,

    /// <summary>Liveness: a journal was lost, and the other voters, or the other former voters, are no majority.</summary>
    MajorityIsLost,

    /// <summary>R6: a restored or recovered group lacks a register that its backup or its survivor did not have.</summary>
    RegisterIsNewerThanTheRestoredState,

    /// <summary>AC3: a transaction aborts without a no vote, and a fault was injected before.</summary>
    AbortFollowsAFault,

    /// <summary>AC3: a transaction aborts after its timeout for the votes.</summary>
    AbortFollowsTheTimeout,

    /// <summary>AC3: a client asked for the outcome of the transaction, which aborts it if the question overtakes the request.</summary>
    AbortFollowsAQuestion,

    /// <summary>AC3: an attacker sends messages in the name of a participant, and takes up the room for transactions.</summary>
    AbortBesideAnAttacker,

    /// <summary>AC3: more transactions have begun than a coordinator or participant has room for.</summary>
    TransactionsExceedTheLimit,

    /// <summary>AC3, AC6: more transactions have begun than outcomes are remembered.</summary>
    OutcomesExceedTheLimit,

    /// <summary>T2, T3: an id is older than the retention of old ids, or a participant has had as many later ones as it keeps.</summary>
    RequestIdHasExpired,

    /// <summary>T3: a result or the value of a refusal is missing, and the first call with the id is older than their retention.</summary>
    RequestResultHasExpired,

    /// <summary>T3: an earlier attempt commits after a call has reported an abort, and the barrier of that call may have expired.</summary>
    BarrierHasExpired,

    /// <summary>T3: the repeat of a commit is refused for overload. Its lookup writes nothing, so a former instance can answer.</summary>
    FormerInstanceMayAnswer,

    /// <summary>AC3: a round trip can take two retry intervals, so the coordinator of a waiting attempt may seem silent.</summary>
    AttemptMeetsASlowNetwork,

    /// <summary>AC3, AC6, P8: another transaction has the same id.</summary>
    TransactionIdIsReused,

    /// <summary>P8, AC2: a message or decision is about a transaction that the attacker invented, and follows from its claims.</summary>
    TransactionIsInvented,

    /// <summary>Money: the sum is wrong while a participant is down or partitioned, and so may be in doubt.</summary>
    ParticipantIsStillBroken,

    /// <summary>Liveness: ended transactions are still remembered while a node that must acknowledge them is broken.</summary>
    BrokenNodeDelaysForgetting,

    /// <summary>Liveness: a decision is remembered for a participant that is permanently lost.</summary>
    DecisionAwaitsALostParticipant,

    /// <summary>Liveness: two-phase commit blocks if its coordinator has crashed and lost its journal.</summary>
    TwoPhaseCoordinatorIsLost,

    /// <summary>R10: there is a second group. All its voters may bootstrap, were empty, and had reached no member of the first.</summary>
    EmptyNodesReachNoMember,

    /// <summary>R10: a node gives up a pledge that all voters have stored, because one of them is back with an empty volume.</summary>
    VolumeWasLostDuringTheBootstrap,

    /// <summary>Downing: a member outside the fault's budget is downed, because it joined through a member that was downed.</summary>
    JoinedThroughADownedMember,

    /// <summary>Downing: dead links stay, because no majority of the voters all reach each other.</summary>
    NoMajorityIsConnected,

    /// <summary>Downing: dead links stay, because the quorum needs a voter that has more of them than the other end.</summary>
    QuorumNeedsTheWorseEnd,

    /// <summary>H1, H8: the monotonic clock of one of the holders has stopped within the last takeover-wait.</summary>
    ClockHasStopped,

    /// <summary>H3, H4, H7, damage: the database has lost commits, and the seat's holder has stopped before it wrote them again.</summary>
    HolderStoppedBeforeItsRepair,

    /// <summary>Seats: the database has lost rows of the table, and a process that never saw them has written the next one.</summary>
    TableWasChangedBeforeItsRepair,

    /// <summary>H9: a former primary lacks a snapshot or the whole table, so it answers without a commit, and is believed.</summary>
    FormerPrimaryHasNoRowToUpdate,
}

/// <summary>Counts the uses of each <see cref="Excuse"/>, beside the probes of the run.</summary>
internal static class Excuses
{
    /// <summary>Returns whether the excuse applies, and counts it if so. Call it only where the oracle would otherwise fail.</summary>
    public static bool IsExcused(this World world, Excuse excuse, bool applies)
    {
        if (applies)
            world.Probes.Hit(excuse);
        return applies;
    }
}
