using Akka.Consensus.Locks;
using Akka.Consensus.Maps;

namespace Akka.Consensus.Replication;

/// <summary>Checks the calls, whatever the strategy.</summary>
/// <param name="settings">The settings of the map.</param>
/// <param name="usual">The timeout of a call that has none.</param>
/// <param name="guarantees">What the strategy supports.</param>
internal abstract class ReplicatedMap(MapSettings settings, TimeSpan usual, Guarantees guarantees) : IReplicatedMap
{
    private volatile string? _unusable;

    public string Name => settings.Name;

    public Guarantees Guarantees => guarantees;

    /// <inheritdoc/>
    /// <remarks>Stands for nothing where reads need no token: each is up to date, or all are eventual.</remarks>
    public virtual CausalToken Seen => default;

    /// <summary>The settings of the map.</summary>
    protected MapSettings Settings => settings;

    /// <summary>Why the map cannot be used; null if it can.</summary>
    internal string? Unusable
    {
        get => _unusable;
        set => _unusable = value;
    }

    public async Task<MapValue> GetAsync(string key, Consistency consistency = default, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        Require(consistency == Consistency.Eventual || guarantees.Consistency != Consistency.Eventual,
            $"no {consistency} reads, only {Consistency.Eventual} ones");
        var found = await ReadAsync(key, consistency, LimitOf(timeout), cancellationToken).ConfigureAwait(false);
        return new MapValue(found.Value.Memory, found.Version);
    }

    public async Task<long> PutAsync(string key, ReadOnlyMemory<byte> value, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        MapLimits.CheckValue(value, nameof(value));
        var result = await RunAsync([], [PutOf(new KeyValue(key, value))], timeout, cancellationToken).ConfigureAwait(false);
        return result.Version;
    }

    public Task<WriteResult> CompareAndSetAsync(string key, ReadOnlyMemory<byte> value, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        MapLimits.CheckValue(value, nameof(value));
        ArgumentOutOfRangeException.ThrowIfNegative(expected);
        RequireTransactions();
        return TryRunAsync([new KeyVersion(key, expected)], [PutOf(new KeyValue(key, value))], timeout, cancellationToken);
    }

    public Task<WriteResult> TransactAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<KeyValue> writes,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        TransactWithRemovalsAsync(reads, writes, [], timeout, cancellationToken);

    public async Task<bool> RemoveAsync(string key, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        return (await RunAsync([], [RemovalOf(key)], timeout, cancellationToken).ConfigureAwait(false)).Removed > 0;
    }

    public Task<WriteResult> CompareAndRemoveAsync(string key, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        ArgumentOutOfRangeException.ThrowIfNegative(expected);
        RequireTransactions();
        return TryRunAsync([new KeyVersion(key, expected)], [RemovalOf(key)], timeout, cancellationToken);
    }

    public Task<WriteResult> TransactWithRemovalsAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<KeyValue> writes,
        IReadOnlyCollection<string> removals, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reads);
        ArgumentNullException.ThrowIfNull(writes);
        ArgumentNullException.ThrowIfNull(removals);
        if (reads.Count + writes.Count + removals.Count == 0)
            throw new ArgumentException("A transaction must read or write at least one key.", nameof(writes));
        RequireTransactions();
        return TryRunAsync(reads, writes.Select(PutOf).Concat(removals.Select(RemovalOf)), timeout, cancellationToken);
    }

    public virtual Task<WriteResult> PutEphemeralAsync(string key, ReadOnlyMemory<byte> value, long? expected = null,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) => throw OnlyPaxos("no ephemeral keys");

    public virtual Task<MapEntry<long>> IncrementAsync(string key, long amount = 1, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => throw OnlyPaxos("no increments");

    public virtual Task<MapPage<ReadOnlyMemory<byte>>> ListAsync(string prefix = "", string? after = null, int count = int.MaxValue,
        Consistency consistency = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        throw OnlyPaxos("no lists of keys");

    public virtual IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> WatchAsync(string key, long? after = null,
        Consistency consistency = default, CancellationToken cancellationToken = default) => throw OnlyPaxos("no watches");

    public virtual IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> WatchPrefixAsync(string prefix, long? after = null,
        Consistency consistency = default, CancellationToken cancellationToken = default) => throw OnlyPaxos("no watches");

    public virtual Task<IReadOnlyList<MapCopy>> ListCopiesAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        throw Unsupported("no primary, because all copies are equal");

    public virtual Task PromoteAsync(string node, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        throw Unsupported("nothing to promote, because all copies are equal");

    public virtual Task<IReadOnlyList<DiscardedWrite>> ListDiscardedAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => throw Unsupported("no discarded writes to list");

    /// <summary>Reads a value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="consistency">How old it may be. The strategy offers it.</param>
    /// <param name="limit">How long to wait.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    protected abstract Task<MapAnswer> ReadAsync(string key, Consistency consistency, TimeSpan limit, CancellationToken cancellationToken);

    /// <summary>Carries out a command, which is valid.</summary>
    protected abstract Task<MapResult> WriteAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken);

    /// <summary>The timeout of a call.</summary>
    protected TimeSpan LimitOf(TimeSpan? timeout) =>
        Unusable is { } reason ? throw new ConsensusConfigurationException(reason) : Durations.Answer(timeout, usual, nameof(timeout));

    /// <summary>The exception for what the strategy cannot do.</summary>
    protected NotSupportedException Unsupported(string what) =>
        new($"The map '{Name}' uses the strategy {guarantees.Strategy}, so it has {what}.");

    /// <summary>A write of a value. It copies the bytes, which the caller may change before they are sent.</summary>
    protected static MapWrite PutOf(KeyValue write) => new() { Key = write.Key ?? "", Value = Bytes.Wrap(write.Value.ToArray()) };

    /// <summary>Checks a transaction, and carries it out.</summary>
    protected async Task<MapResult> RunAsync(IEnumerable<KeyVersion> reads, IEnumerable<MapWrite> writes, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var command = new MapCommand { Writes = { writes } };
        command.Reads.AddRange(reads.Select(r => new MapRead { Key = r.Key ?? "", Version = r.Version }));
        MapLimits.Check(command);
        return await WriteAsync(command, LimitOf(timeout), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Like <see cref="RunAsync"/>, with the result that the application gets.</summary>
    protected async Task<WriteResult> TryRunAsync(IEnumerable<KeyVersion> reads, IEnumerable<MapWrite> writes, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var result = await RunAsync(reads, writes, timeout, cancellationToken).ConfigureAwait(false);
        return new WriteResult(result.IsWritten, result.Version, result.HasConflict ? result.Conflict : null);
    }

    private static MapWrite RemovalOf(string key) => new() { Key = key ?? "", Kind = MapWrite.Types.Kind.Remove };

    private NotSupportedException OnlyPaxos(string what) => Unsupported($"{what}. Use the strategy {Strategies.Paxos}");

    private void RequireTransactions() =>
        Require(guarantees.HasTransactions, "no transactions or compare-and-set, because two masters can write at the same time");

    private void Require(bool isOffered, string otherwise)
    {
        if (!isOffered)
            throw Unsupported(otherwise);
    }
}
