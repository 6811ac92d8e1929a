using Akka.Consensus.Locks;
using Akka.Consensus.Replication.State;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication;

/// <summary>Checks the calls, whatever the strategy.</summary>
/// <param name="settings">The settings of the map.</param>
/// <param name="usual">The timeout of a call that has none.</param>
/// <param name="guarantees">What the strategy supports.</param>
internal abstract class ReplicatedMap(MapSettings settings, TimeSpan usual, Guarantees guarantees) : IReplicatedMap
{
    private volatile string? _unusable;

    /// <inheritdoc/>
    public string Name => settings.Name;

    /// <inheritdoc/>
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

    /// <inheritdoc/>
    public async Task<MapValue> GetAsync(string key, Consistency consistency = default, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        Require(consistency == Consistency.Eventual || guarantees.Consistency != Consistency.Eventual,
            $"no {consistency} reads, only {Consistency.Eventual} ones");
        var found = await ReadAsync(key, consistency, LimitOf(timeout), cancellationToken).ConfigureAwait(false);
        return new MapValue(found.Value.Memory, found.Version);
    }

    /// <inheritdoc/>
    public async Task<long> PutAsync(string key, ReadOnlyMemory<byte> value, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        MapLimits.CheckValue(value, nameof(value));
        var result = await RunAsync([], [new KeyValue(key, value)], timeout, cancellationToken).ConfigureAwait(false);
        return result.Version;
    }

    /// <inheritdoc/>
    public Task<WriteResult> CompareAndSetAsync(string key, ReadOnlyMemory<byte> value, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        MapLimits.CheckValue(value, nameof(value));
        ArgumentOutOfRangeException.ThrowIfNegative(expected);
        RequireTransactions();
        return RunAsync([new KeyVersion(key, expected)], [new KeyValue(key, value)], timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<WriteResult> TransactAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<KeyValue> writes,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reads);
        ArgumentNullException.ThrowIfNull(writes);
        if (reads.Count + writes.Count == 0)
            throw new ArgumentException("a transaction must read or write at least one key", nameof(writes));
        RequireTransactions();
        return RunAsync(reads, writes, timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public virtual Task<IReadOnlyList<MapCopy>> ListCopiesAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        throw Unsupported("no copy that serves alone: all are equal");

    /// <inheritdoc/>
    public virtual Task PromoteAsync(string node, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        throw Unsupported("nothing to promote: all copies are equal");

    /// <inheritdoc/>
    public virtual Task<IReadOnlyList<DiscardedWrite>> ListDiscardedAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => throw Unsupported("nothing to list: it discards no acknowledged write");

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
        new($"the map '{Name}' has the strategy {guarantees.Strategy}, and so {what}");

    private async Task<WriteResult> RunAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<KeyValue> writes,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var command = new MapCommand();
        command.Reads.AddRange(reads.Select(r => new MapRead { Key = r.Key ?? "", Version = r.Version }));

        // The caller may change its bytes before they are sent.
        command.Writes.AddRange(writes.Select(w => new MapWrite { Key = w.Key ?? "", Value = Bytes.Wrap(w.Value.ToArray()) }));
        MapLimits.Check(command);
        var result = await WriteAsync(command, LimitOf(timeout), cancellationToken).ConfigureAwait(false);
        return new WriteResult(result.IsWritten, result.Version, result.HasConflict ? result.Conflict : null);
    }

    private void RequireTransactions() =>
        Require(guarantees.HasTransactions, "no transactions, and cannot compare: two masters may write at the same time");

    private void Require(bool isOffered, string otherwise)
    {
        if (!isOffered)
            throw Unsupported(otherwise);
    }
}
