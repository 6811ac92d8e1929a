namespace Akka.Consensus.TestKit;

/// <summary>A simulated test has failed. The message has the timeline, and the inner exception is that of the test or a process.</summary>
public sealed class SimulationFailedException : Exception
{
    internal SimulationFailedException(string message, string timeline, string replay, Exception? cause = null)
        : base(message, cause) => (Timeline, Replay) = (timeline, replay);

    /// <summary>What led to the failure, one event in each line.</summary>
    public string Timeline { get; }

    /// <summary>The value for <see cref="SimulationOptions.Replay"/>; empty if no single run has failed.</summary>
    public string Replay { get; }
}

/// <summary>The code under test has left the simulation's control, so there is no verdict. The message says how.</summary>
public sealed class NotReplayableException : Exception
{
    internal NotReplayableException(string reason)
        : base($"This test cannot be replayed, so it has no verdict: {reason.TrimEnd('.')}.")
    {
    }
}
