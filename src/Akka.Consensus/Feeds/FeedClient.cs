using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Feeds;

/// <summary>What the watches of one history need of their client, and the turns for the reads of single watches. Thread-safe.</summary>
/// <param name="runtime">Has the timers.</param>
/// <param name="interval">The time before a query is repeated that got no answer, or that a node could not hold.</param>
/// <param name="epoch">The group's epoch. After a restore from a backup it is another one, and positions are given again.</param>
/// <param name="newNumber">Gives a value for <see cref="Query.Feed"/> that the client has not used.</param>
internal sealed class FeedClient(ClientRuntime runtime, TimeSpan interval, Func<int> epoch, Func<long> newNumber)
{
    // Any number of watches may begin, or fall behind, at the same time.
    private const int MaxReads = 64;

    private readonly ConcurrencyLimit _reads = new(runtime, MaxReads);

    public FeedClient(SessionClient session)
        : this(session.Runtime, session.Settings.ObserveInterval, session.Epoch, session.NextId)
    {
    }

    public ClientRuntime Runtime => runtime;

    public TimeSpan Interval => interval;

    public Func<int> Epoch => epoch;

    public Func<long> NewNumber => newNumber;

    /// <summary>The value of <see cref="Query.Feed"/> for the reads of single watches. They never wait at a node.</summary>
    public long OwnReads { get; } = newNumber();

    /// <summary>Runs a read of a single watch, when few enough others are running.</summary>
    public Task<T> InTurnAsync<T>(Func<Task<T>> read, CancellationToken cancellationToken) => _reads.RunAsync(read, cancellationToken);
}
