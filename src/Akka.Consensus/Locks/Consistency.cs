using Akka.Consensus.Core;

namespace Akka.Consensus.Locks;

/// <summary>The consistency of a read: how old the state may be that it returns.</summary>
/// <remarks>
/// Every answer is the state at one index of the replicated log. The consistency levels differ in which index that may be. "Seen" below
/// counts the answers of this process, to reads of any level and to requests that change something, such as an acquire.
/// </remarks>
public readonly record struct Consistency
{
    private readonly Level _level;

    private Consistency(Level level, CausalToken token = default) => (_level, Token) = (level, token);

    private enum Level
    {
        Linearizable,
        Sequential,
        Eventual,
    }

    /// <summary>
    /// The latest state: includes every change that was completed before the read, by any process. The default. The leader answers, after a
    /// round to a quorum.
    /// </summary>
    public static Consistency Linearizable => default;

    /// <summary>
    /// Never older than what this process has seen, so it includes this process's own changes. It may lack recent changes by others. Any
    /// replica that is recent enough answers, without a quorum. Otherwise the read costs as much as a linearizable one.
    /// </summary>
    public static Consistency Sequential => new(Level.Sequential);

    /// <summary>
    /// The state that the answering replica has applied. It may be older than what this process has seen. Needs no quorum.
    /// </summary>
    public static Consistency Eventual => new(Level.Eventual);

    internal bool IsLinearizable => _level == Level.Linearizable;

    internal CausalToken Token { get; }

    /// <summary>
    /// Like <see cref="Sequential"/>, and also never older than what another process had seen when it took the token. Use it when that
    /// process has sent a message to this one.
    /// </summary>
    /// <param name="token">The other process's <see cref="IReplicatedLocks.Seen"/>.</param>
    public static Consistency Causal(CausalToken token) => new(Level.Sequential, token);

    /// <summary>The name of the consistency level.</summary>
    public override string ToString() => Token == default ? $"{_level}" : $"Causal({Token})";

    /// <summary>The log index that the answer must include, if any replica may answer.</summary>
    /// <param name="seen">The highest index that this process has seen.</param>
    internal LogIndex AtLeast(LogIndex seen) => _level == Level.Sequential ? LogIndex.Max(seen, Token.Index) : LogIndex.Zero;
}
