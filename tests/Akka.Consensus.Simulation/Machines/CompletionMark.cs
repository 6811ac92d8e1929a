using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>Stands in for a node's file with its last completed command. It outlives a process, but not a power loss.</summary>
internal sealed class CompletionMark
{
    private LogIndex _completed;
    private bool _isComplete;

    /// <summary>The process that used it last.</summary>
    public long Incarnation { get; set; }

    public LogIndex? CompletedAtMost => _isComplete ? _completed : null;

    public void Begin(LogIndex? enrolledAt)
    {
        if (enrolledAt is { } earlier && !_isComplete)
            (_completed, _isComplete) = (LogIndex.Max(_completed, earlier), true);
    }

    public void Complete(LogIndex command) => _completed = LogIndex.Max(_completed, command);
}
