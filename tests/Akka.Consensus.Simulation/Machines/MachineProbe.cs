namespace Akka.Consensus.Simulation.Machines;

/// <summary>Situations of the application's state machines that some run must reach, with or without an operator.</summary>
internal enum MachineProbe
{
    LaneTookOverFromTheLearner,
    SnapshotWasAssembledInAJob,
    SnapshotHadStepsToDo,
    CommandWasRefusedAsBusy,
    CommandWasRefusedForItsVersion,
    StateCouldNotBeSaved,
    CommandFailedInAProcess,
    KeyWasRemoved,
    NumberWasIncremented,
    KeyEndedWithItsSession,
    ListHadAnotherPage,
    WatchGotChanges,
    WatchCameTooLate,
}

/// <summary>Situations that need a lasting trouble, new code on a node, or an operator.</summary>
internal enum OperatedMachineProbe
{
    CommandWasRefusedAsStopped,
    CallStalled,
    MapWasFull,
    CommandWasRefusedAsFull,
    StateMachineWasMissing,
    CodeWasOutdated,
    CopyWasFoundToDiffer,
    CopyWasRepaired,
    LearnerWasFoundToDiffer,
    HoldEndedWithoutASkip,
    StateMachineWasCatchingUp,
    OperatorSkippedACommand,
    StateMachineWasRetired,
    NameWasFreed,
}
