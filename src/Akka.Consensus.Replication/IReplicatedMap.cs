using Akka.Consensus.Locks;

namespace Akka.Consensus.Replication;

/// <summary>
/// A map from keys to bytes, with a copy on each voter of the cluster. How the copies are kept in agreement is its strategy, which is
/// configured. Strategies guarantee different things: see <see cref="Guarantees"/>. What a strategy cannot do throws a
/// <see cref="NotSupportedException"/> that says why. Thread-safe.
/// </summary>
/// <remarks>
/// Keys have 1 to 512 characters of valid UTF-16, values up to 16 KiB. Anything else is an <see cref="ArgumentException"/>. Each value has
/// a version, which is higher than every earlier version of its key, also after a removal. An absent key has the version 0. Once the
/// ActorSystem has terminated, calls fail with an <see cref="ObjectDisposedException"/>; a write that was under way may have happened.
/// While a voter runs a version that does not support a call, that call fails with a <see cref="ConsensusConfigurationException"/>.
/// </remarks>
public interface IReplicatedMap
{
    /// <summary>The name of the map.</summary>
    string Name { get; }

    /// <summary>What the strategy of this map guarantees, and what it supports.</summary>
    Guarantees Guarantees { get; }

    /// <summary>
    /// What this process has seen of the map so far. Another process that gets this token can read with <see cref="Consistency.Causal"/>.
    /// It is valid for this map only. Sends no message.
    /// </summary>
    CausalToken Seen { get; }

    /// <summary>Reads a value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="consistency">How old the value may be. The default is <see cref="Consistency.Linearizable"/>: up to date.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    /// <exception cref="NotSupportedException">The strategy only has reads that are <see cref="Consistency.Eventual"/>.</exception>
    /// <exception cref="ConsensusUnavailableException">No copy that may answer did so in time.</exception>
    Task<MapValue> GetAsync(string key, Consistency consistency = default, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Writes a value, whatever the key has now.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The value may still be written.</param>
    /// <returns>The version of the value.</returns>
    /// <exception cref="ArgumentException">The key or the value is invalid.</exception>
    /// <exception cref="MapFullException">The map would pass its limit. Nothing is written.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is written.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The value may be written, or may still be.</exception>
    Task<long> PutAsync(string key, ReadOnlyMemory<byte> value, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Writes a value if the key still has the version that the caller has read.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The new value.</param>
    /// <param name="expected">The version that the key must have; 0 if it must be absent.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The value may still be written.</param>
    /// <exception cref="ArgumentException">The key, the value or the version is invalid.</exception>
    /// <exception cref="NotSupportedException">The strategy cannot compare.</exception>
    /// <exception cref="MapFullException">The map would pass its limit. Nothing is written.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is written.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The value may be written, or may still be.</exception>
    Task<WriteResult> CompareAndSetAsync(string key, ReadOnlyMemory<byte> value, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Writes several values if all keys that the caller has read still have their versions. Otherwise writes nothing.</summary>
    /// <param name="reads">The keys that were read, with their versions. They may, but need not, be among those that are written.</param>
    /// <param name="writes">The values to write. Without any, the versions are compared, at one point in time.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The values may still be written.</param>
    /// <exception cref="ArgumentException">A key, value or version is invalid, a key occurs twice, or the transaction takes more than
    /// 30 KiB. Its keys count in UTF-8, with 24 further bytes for each read, write and removal.</exception>
    /// <exception cref="NotSupportedException">The strategy has no transactions.</exception>
    /// <exception cref="MapFullException">The map would pass its limit. Nothing is written.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is written.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The values may be written, or may still be.</exception>
    Task<WriteResult> TransactAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<KeyValue> writes,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Removes a key, whatever its version.</summary>
    /// <param name="key">The key.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The change may still happen.</param>
    /// <returns>Whether the key had a value.</returns>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is changed.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The change may have happened, or may still.</exception>
    Task<bool> RemoveAsync(string key, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Removes a key if it still has the version that the caller has read.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expected">The version that the key must have.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The change may still happen.</param>
    /// <exception cref="ArgumentException">The key or the version is invalid.</exception>
    /// <exception cref="NotSupportedException">The strategy cannot compare.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is changed.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The change may have happened, or may still.</exception>
    Task<WriteResult> CompareAndRemoveAsync(string key, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Like <see cref="TransactAsync"/>, and removes keys in the same step.</summary>
    /// <param name="reads">The keys that were read, with their versions.</param>
    /// <param name="writes">The values to write.</param>
    /// <param name="removals">The keys to remove. They may be absent already, and must not be among those that are written.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The change may still happen.</param>
    /// <exception cref="ArgumentException">A key, value or version is invalid, a key occurs twice, or the transaction takes more than
    /// 30 KiB. Its keys count in UTF-8, with 24 further bytes for each read, write and removal.</exception>
    /// <exception cref="NotSupportedException">The strategy has no transactions.</exception>
    /// <exception cref="MapFullException">The map would pass its limit. Nothing is written.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is changed.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The change may have happened, or may still.</exception>
    Task<WriteResult> TransactWithRemovalsAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<KeyValue> writes,
        IReadOnlyCollection<string> removals, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Writes a value that is removed when this process's session, which also holds its locks, expires or is closed. The last write wins.
    /// An ordinary write makes the key permanent, and another process's ephemeral write ties it to that process.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="expected">The version that the key must have; 0 if it must be absent; null for any.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The change may still happen.</param>
    /// <exception cref="ArgumentException">The key, the value or the version is invalid.</exception>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    /// <exception cref="MapFullException">The map would pass its limit. Nothing is written.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is changed.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The change may have happened, or may still.</exception>
    Task<WriteResult> PutEphemeralAsync(string key, ReadOnlyMemory<byte> value, long? expected = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Adds to a number, atomically. The number is stored as decimal text, which is also its JSON. An absent key counts as 0. An ephemeral
    /// key stays with its session.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="amount">What to add. It may be negative.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The change may still happen.</param>
    /// <returns>The new number, and its version.</returns>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    /// <exception cref="InvalidOperationException">The value is not a 64-bit integer in decimal text. Nothing is written.</exception>
    /// <exception cref="OverflowException">The sum does not fit into 64 bits. Nothing is written.</exception>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    /// <exception cref="MapFullException">The map would pass its limit. Nothing is written.</exception>
    /// <exception cref="ConsensusUnavailableException">The copies that must take part cannot be reached. Nothing is changed.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived in time. The change may have happened, or may still.</exception>
    Task<MapEntry<long>> IncrementAsync(string key, long amount = 1, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Reads one page of the keys that begin with a prefix. The map may change between two pages.</summary>
    /// <param name="prefix">The prefix; empty for all keys.</param>
    /// <param name="after">Only keys after this one: <see cref="MapPage{T}.Next"/> of the page before; null for the first page.</param>
    /// <param name="count">The maximum number of entries. A page also ends at 30 KiB, of which an entry takes 20 bytes beyond
    /// its key and value, and an ephemeral one 30.</param>
    /// <param name="consistency">How old the page may be. The default is <see cref="Consistency.Linearizable"/>: up to date.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The prefix or the key is invalid, or the count is not positive.</exception>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    Task<MapPage<ReadOnlyMemory<byte>>> ListAsync(string prefix = "", string? after = null, int count = int.MaxValue,
        Consistency consistency = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reports each change of a key once, in order, or reports <see cref="MapChangeKind.Missed"/>. It waits while the cluster is
    /// unavailable, and ends only when it is cancelled.
    /// </summary>
    /// <remarks>A process's watches of a map with the same consistency share one query, which waits at a node for a change.</remarks>
    /// <param name="key">The key.</param>
    /// <param name="after">Only changes after this version of the map; null to begin now, with <see cref="MapChangeKind.Started"/>.</param>
    /// <param name="consistency">The consistency of the query. A weaker one takes load off the leader, but may report changes
    /// later.</param>
    /// <param name="cancellationToken">Stops the watch.</param>
    /// <exception cref="ArgumentException">The key or the version is invalid.</exception>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> WatchAsync(string key, long? after = null, Consistency consistency = default,
        CancellationToken cancellationToken = default);

    /// <summary>Like <see cref="WatchAsync"/>, for all keys that begin with a prefix.</summary>
    /// <param name="prefix">The prefix; empty for all keys.</param>
    /// <param name="after">Only changes after this version of the map; null to begin now, with <see cref="MapChangeKind.Started"/>.</param>
    /// <param name="consistency">The consistency of the query. A weaker one takes load off the leader, but may report changes
    /// later.</param>
    /// <param name="cancellationToken">Stops the watch.</param>
    /// <exception cref="ArgumentException">The prefix or the version is invalid.</exception>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> WatchPrefixAsync(string prefix, long? after = null,
        Consistency consistency = default, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the copies: who serves, and how far each is. After the loss of the node that serves, promote the copy with the highest
    /// position.
    /// </summary>
    /// <param name="timeout">How long to wait for the copies; null for one second. Those that do not respond are listed as
    /// unreachable.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="NotSupportedException">The strategy has no copy that serves alone.</exception>
    Task<IReadOnlyList<MapCopy>> ListCopiesAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lets a copy serve from now on: after the loss of the master, or of the node whose backup this is. An operator calls it. Writes that
    /// the former node had acknowledged and this copy lacks are not part of the map any more. When that node returns, it gets the map as it
    /// is then, and <see cref="ListDiscardedAsync"/> lists them.
    /// </summary>
    /// <remarks>
    /// Stop the former master first, because it keeps taking writes while it is cut off. If the promoted copy missed the previous
    /// promotion, there are two masters, and either may win. To prevent that, delete <c>maps.db</c> on the node that was promoted first,
    /// before you restart that node.
    /// <para>At each start, a master waits for all other copies, in case one was promoted. If a copy stays down, promote the master again
    /// to end that wait.</para>
    /// </remarks>
    /// <param name="node">The id of the node, one of <c>akka.consensus.members</c>.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The copy may still be promoted.</param>
    /// <exception cref="ArgumentException">The node has no copy.</exception>
    /// <exception cref="NotSupportedException">The strategy has no copy that serves alone.</exception>
    /// <exception cref="ConsensusUnavailableException">The node did not answer in time.</exception>
    Task PromoteAsync(string node, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists writes that were acknowledged and are not part of the map any more. With a master or backups: what a former node had not yet
    /// shipped when another was promoted, the last value of each key. With several masters: concurrent writes that lost against a later
    /// one.
    /// </summary>
    /// <param name="timeout">How long to wait for the copies; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>What the copies know that answered, in the order of the keys.</returns>
    /// <exception cref="NotSupportedException">The strategy discards no acknowledged write.</exception>
    /// <exception cref="ConsensusUnavailableException">No copy answered in time.</exception>
    Task<IReadOnlyList<DiscardedWrite>> ListDiscardedAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);
}
