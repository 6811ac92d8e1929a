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

    /// <summary>The state may be wrong, and no later recovery would be better.</summary>
    public static RecoveryResult Doubtful(string problem) => KeepsEvents with { Problem = problem };

    /// <summary>The stores have data that this release cannot read. Another release recovers all of it, with the later events.</summary>
    public static RecoveryResult PartlyRead(string problem) => Doubtful(problem) with { MayTakeSnapshots = false };

    /// <summary>Events are missing. Other participants still depend on the votes that it has.</summary>
    public static RecoveryResult Incomplete(string problem) => PartlyRead(problem) with { MayVote = false };

    public static RecoveryResult Unusable(string problem) => Incomplete(problem) with { MayServe = false };

    /// <summary>Combines two findings. The first one names the problem, so pass the graver one first.</summary>
    public RecoveryResult And(RecoveryResult other) => new(MayServe && other.MayServe, MayVote && other.MayVote,
        MayTakeSnapshots && other.MayTakeSnapshots, MayDelete && other.MayDelete, Problem ?? other.Problem);
}
