namespace Akka.Consensus.TestKit;

/// <summary>The group of a <see cref="ConsensusSimulation"/>, and how it is explored.</summary>
public sealed record SimulationOptions
{
    /// <summary>The number of voters, 1 to 9. The default is 3.</summary>
    public int Voters { get; init; } = 3;

    /// <summary>Settings as in an application, such as <c>akka.consensus.client.session-ttl</c> and state machines.</summary>
    public string Hocon { get; init; } = "";

    /// <summary>The date and time at which the voters start. The default is 1 January 2030, 00:00 UTC.</summary>
    public DateTimeOffset StartTime { get; init; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Lets our own tests run a mutant.</summary>
    internal Actors.VoterParts? Parts { get; init; }

    /// <summary>Factories of the application's state machines, by name. Each must return a new instance.</summary>
    public IDictionary<string, Func<IReplicatedStateMachine>> StateMachines { get; } =
        new Dictionary<string, Func<IReplicatedStateMachine>>();

    /// <summary>How many seeds an exploration runs, beginning with 1. The default is 1000.</summary>
    public int Seeds { get; init; } = 1000;

    /// <summary>The faults that <see cref="ConsensusSimulation.RunWithFaultsAsync"/> may inject. The default is all.</summary>
    public SimulatedFaults Faults { get; init; } = SimulatedFaults.All;

    /// <summary>What a failure has printed, or a seed. Only that run is made.</summary>
    public string? Replay { get; init; }

    /// <summary>Whether reads of the real clock are ignored. They then cause neither a warning nor a failure.</summary>
    public bool AllowRealClock { get; init; }

    /// <summary>Whether a test fails if it can reach a read of the real clock. By default, each such read is only a warning.</summary>
    /// <remarks>
    /// The search covers the test's assembly and the projects that it references. It skips NuGet packages, and can miss reflection and some
    /// virtual calls.
    /// </remarks>
    public bool FailOnRealClock { get; init; }

    /// <summary>
    /// Receives each warning. The default is the test's output with xunit v3, and otherwise the console. With xunit 2, which does not
    /// capture the console, pass <c>ITestOutputHelper.WriteLine</c>.
    /// </summary>
    public Action<string>? Output { get; init; }
}

/// <summary>Kinds of faults. Each lasts for up to twice a session's time to live.</summary>
[Flags]
public enum SimulatedFaults
{
    /// <summary>No fault. Timing and clocks still differ between seeds.</summary>
    None = 0,

    /// <summary>See <see cref="SimulatedProcess.Pause"/>.</summary>
    Pause = 1,

    /// <summary>See <see cref="SimulatedProcess.Isolate"/>.</summary>
    Isolation = 2,

    /// <summary>See <see cref="SimulatedProcess.Crash"/>.</summary>
    Crash = 4,

    /// <summary>See <see cref="SimulatedProcess.LoseNextAnswer"/>.</summary>
    LostAnswer = 8,

    /// <summary>A call is long on its way to a <see cref="SimulatedResource"/>.</summary>
    LateCall = 16,

    /// <summary>See <see cref="ConsensusSimulation.CrashLeader"/>.</summary>
    LeaderCrash = 32,

    /// <summary>See <see cref="ConsensusSimulation.LoseQuorum"/>.</summary>
    QuorumLoss = 64,

    /// <summary>All of these.</summary>
    All = Pause | Isolation | Crash | LostAnswer | LateCall | LeaderCrash | QuorumLoss,
}
