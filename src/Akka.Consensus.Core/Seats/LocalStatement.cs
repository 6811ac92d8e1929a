namespace Akka.Consensus.Core.Seats;

/// <summary>A statement that the process executes itself. It never fails, and other procedures may run in the meantime.</summary>
internal abstract class LocalStatement : Statement;

internal sealed class Pause(TimeSpan length) : LocalStatement
{
    public TimeSpan Length => length;

    /// <summary>Whether to wait for a random part of the length. Processes that race for a row would otherwise stay in step.</summary>
    public bool IsRandom { get; init; }
}

/// <summary>Asks for the state of the node that runs on the seat.</summary>
internal sealed class ReadNode : LocalStatement
{
    public NodeStatus Status { get; set; } = NodeStatus.Starting;
}

/// <summary>Tells the node that the table has been read again, or that this has failed.</summary>
internal sealed class NotifyNode : LocalStatement;

/// <summary>Asks which processes are proven to have exited on this host.</summary>
internal sealed class FindExited(IReadOnlyList<long> processes) : LocalStatement
{
    public IReadOnlyList<long> Processes => processes;

    /// <summary>Includes the results of earlier searches.</summary>
    public IReadOnlySet<long> Exited { get; set; } = new HashSet<long>();
}

/// <summary>Deletes the proofs that processes have exited, except those of present holders.</summary>
internal sealed class DeleteProofs(IReadOnlyList<long> holders) : LocalStatement
{
    public IReadOnlyList<long> Holders => holders;
}
