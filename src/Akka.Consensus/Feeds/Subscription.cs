using Akka.Consensus.Locks;

namespace Akka.Consensus.Feeds;

/// <summary>What a feed keeps for one watch. The feed's lock guards it.</summary>
internal sealed class Subscription<TPosition, TContent>(Topic topic, Consistency consistency)
    where TPosition : struct
{
    public Topic Topic => topic;

    public Consistency Consistency => consistency;

    /// <summary>The group's epoch, to which the positions belong.</summary>
    public int Epoch { get; set; }

    /// <summary><see cref="Changes"/> has all changes after this position, up to <see cref="End"/> or the feed's position.</summary>
    public TPosition Since { get; set; }

    /// <summary>The position at which the feed has dropped it; null while the feed adds changes.</summary>
    public TPosition? End { get; set; }

    public List<Change<TPosition, TContent>> Changes { get; set; } = [];

    /// <summary>The approximate size of <see cref="Changes"/>.</summary>
    public int Bytes { get; set; }

    /// <summary>What its watch waits for: to be admitted, and later a change or the end. Null while the watch is busy.</summary>
    public TaskCompletionSource? Awaited { get; set; }

    /// <summary>What ends its watch, after the remaining changes; null if the watch may subscribe again.</summary>
    public Exception? Failure { get; set; }
}
