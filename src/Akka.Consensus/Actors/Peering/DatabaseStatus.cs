using Akka.Consensus.Core;

namespace Akka.Consensus.Actors.Peering;

/// <summary>What a node's status says about the database of its seat. Thread-safe.</summary>
/// <remarks>
/// An idle group writes nothing, so its voters look healthy until their holds end. The age of the last response is checked when somebody
/// asks, because a database that hangs also blocks the thread that would report it.
/// </remarks>
internal sealed class DatabaseStatus
{
    // A holder reads the table each second.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private volatile Response? _last;

    /// <summary>The time since the last response; null if the node has no seat.</summary>
    public TimeSpan? Silence => Clock.Now - _last?.At;

    /// <param name="loss">The report of lost rows that the database holds, or of a risk to lose some; null for none.</param>
    public void NoteResponse(string? loss) => _last = new Response(Clock.Now, loss);

    /// <returns>Null if there is no problem, or the node has no seat.</returns>
    public string? FindProblem(NodeId self) => _last switch
    {
        null => null,
        var last when Clock.Now - last.At < Patience => last.Loss,
        _ => $"{self} cannot use the database. If the other voters cannot either, no lock is granted. Check the database.",
    };

    private sealed record Response(TimeSpan At, string? Loss);
}
