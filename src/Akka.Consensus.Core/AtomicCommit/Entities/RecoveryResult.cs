namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>What a participant may do with the state that it has recovered. Each finding takes permissions away.</summary>
/// <param name="MayServe">Whether it starts. It then handles messages, and finishes its open transactions.</param>
/// <param name="MayVote">Whether it accepts new transactions, changes and commands.</param>
/// <param name="MayTakeSnapshots">False if a snapshot would make a loss permanent, and hide it.</param>
/// <param name="MayDelete">False if the old events may be needed for a repair.</param>
/// <param name="Problem">The cause and the remedy; null if nothing is wrong.</param>
internal sealed record RecoveryResult(bool MayServe, bool MayVote, bool MayTakeSnapshots, bool MayDelete, string? Problem)
{
    public static RecoveryResult Sound { get; } = new(true, true, true, true, Problem: null);

    /// <summary>Nothing is wrong, but somebody needs the old events.</summary>
    public static RecoveryResult KeepsEvents { get; } = Sound with { MayDelete = false };

    /// <summary>Nothing is wrong, but the actor's former class may recover next.</summary>
    public static RecoveryResult Converting { get; } = KeepsEvents with { MayTakeSnapshots = false };

    /// <summary>Whether a node with a newer release can vote, so that a refused call should try again.</summary>
    public bool EndsWithRollout { get; init; }

    /// <summary>Whether the state may be wrong, so that the actor must not show it either.</summary>
    public bool DoubtsState { get; init; }

    /// <summary>The journal is damaged, but the votes do not depend on it, or an operator has accepted the state.</summary>
    public static RecoveryResult Accepted(string problem) => KeepsEvents with { Problem = problem };

    /// <summary>The state may be wrong. Other participants still depend on the votes that it has.</summary>
    public static RecoveryResult Doubtful(string problem) => CannotVote(problem) with { DoubtsState = true };

    /// <summary>Nothing is known against the state, but the journal could not keep a vote.</summary>
    public static RecoveryResult CannotVote(string problem) => new(MayServe: true, false, false, false, problem);

    public static RecoveryResult Unusable(string problem) => Doubtful(problem) with { MayServe = false };

    /// <summary>Combines two findings. The graver one names the problem, or else the first.</summary>
    public RecoveryResult And(RecoveryResult other)
    {
        var isOtherGraver = Problem is null || (MayServe && !other.MayServe) || (MayVote && !other.MayVote);
        return (isOtherGraver ? other : this) with
        {
            MayTakeSnapshots = MayTakeSnapshots && other.MayTakeSnapshots,
            MayDelete = MayDelete && other.MayDelete,
            DoubtsState = DoubtsState || other.DoubtsState,
        };
    }
}
