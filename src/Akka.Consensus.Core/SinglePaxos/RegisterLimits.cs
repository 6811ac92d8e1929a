using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>Limits on registers. Every voter keeps every value for ever, in memory and on disk, so values should be small.</summary>
/// <remarks>
/// Each voter applies the limits to what it knows. Values that other voters admit at the same time, or in another part of a partitioned
/// network, can exceed them: a chosen value is always kept.
/// </remarks>
internal sealed record RegisterLimits
{
    /// <summary>The largest value, in bytes.</summary>
    public const int MaxValueBytes = 16 * 1024;

    /// <summary>The largest total size of instances and values in one message, in bytes.</summary>
    public const int BatchBytes = Pieces.MaxBytes;

    /// <summary>The largest number of votes in one page of a merge or a backup.</summary>
    public const int PageSize = 1024;

    /// <summary>The default limits.</summary>
    public static RegisterLimits Standard { get; } = new();

    /// <summary>The largest number of registers with a value.</summary>
    public int Registers { get; init; } = 1_048_576;

    /// <summary>The largest total size of all names and values, in bytes, as they are sent.</summary>
    public long Bytes { get; init; } = 256 * 1024 * 1024;

    /// <summary>How many client requests may wait on one node for a value to be chosen.</summary>
    public int Waiting { get; init; } = 16_384;

    /// <summary>The largest number of instances in one ballot.</summary>
    public int BatchSize { get; init; } = 256;

    /// <summary>How many ballots a proposer may have in progress at once.</summary>
    public int Attempts { get; init; } = 4;

    /// <summary>How long a proposer waits for answers before it sends its messages again.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The limit of the random back-off after the first refusal. It doubles with each further refusal.</summary>
    public TimeSpan MinBackoff { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The largest back-off.</summary>
    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a client's request is kept. A client that still waits has retried by then.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether this is a valid register name. The rule is that of lock names.</summary>
    public static bool IsName(string name) => ResourceName.IsValid(name);
}
