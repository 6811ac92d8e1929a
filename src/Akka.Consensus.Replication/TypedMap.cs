using System.Runtime.CompilerServices;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication.Mirrors;
using Akka.Consensus.Replication.Paxos;
using Akka.Consensus.Security;

namespace Akka.Consensus.Replication;

/// <summary>
/// A map whose values are of one type. Each call behaves and fails like that of <see cref="IReplicatedMap"/>. Thread-safe.
/// </summary>
/// <remarks>
/// A write throws an <see cref="ArgumentException"/> and stores nothing if JSON would not read the value back as it is.
/// A value with a member that <typeparamref name="T"/> lacks can be read. A write to its key then throws an
/// <see cref="InvalidOperationException"/> in this process, unless <see cref="RetiredMembersAttribute"/> lists the member.
/// If a value cannot be deserialized, a read or a watch throws the serializer's exception, with the map, the key and the version in its
/// message. <see cref="Exception.Data"/> has them as <c>Map</c>, <c>Key</c> and <c>Version</c>. A mirror continues instead.
/// </remarks>
/// <typeparam name="T">The type of the values.</typeparam>
/// <param name="map">The map.</param>
/// <param name="serializer">The serializer of the values; null for JSON.</param>
public sealed class TypedMap<T>(IReplicatedMap map, IStateMachineSerializer? serializer = null)
{
    private readonly IStateMachineSerializer _serializer = serializer ?? StateMachineJson.Instance;

    /// <summary>
    /// Called with the key and the exception when <see cref="MirrorAsync"/> finds a value that it cannot deserialize, possibly while your
    /// code handles a report. If this throws, the mirror ends. If it is null, the mirror logs a warning. A mirror of another implementation
    /// of <see cref="IReplicatedMap"/> has no log, and ends with the exception instead.
    /// </summary>
    public Action<string, Exception>? OnUnreadableValue { get; init; }

    private ClientRuntime Runtime => (map as PaxosMap)?.Runtime ?? ClientRuntime.Real;

    /// <inheritdoc cref="IReplicatedMap.GetAsync"/>
    /// <returns>The value and its version; the default value and 0 if the key is absent.</returns>
    public async Task<(T? Value, long Version)> GetAsync(string key, Consistency consistency = default, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var (bytes, version) = await map.GetAsync(key, consistency, timeout, cancellationToken).ConfigureAwait(false);
        return (version == 0 ? default : Read(new MapEntry<ReadOnlyMemory<byte>>(key, bytes, version)), version);
    }

    /// <inheritdoc cref="IReplicatedMap.PutAsync"/>
    public Task<long> PutAsync(string key, T value, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        WriteAsync(key, value, bytes => map.PutAsync(key, bytes, timeout, cancellationToken), timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.CompareAndSetAsync"/>
    public Task<WriteResult> CompareAndSetAsync(string key, T value, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => WriteAsync(key, value,
            bytes => map.CompareAndSetAsync(key, bytes, expected, timeout, cancellationToken), timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.TransactAsync"/>
    public Task<WriteResult> TransactAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<(string Key, T Value)> writes,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var written = Write(writes);
        return ReplaceAsync(written.Select(write => write.Key), () => map.TransactAsync(reads, written, timeout, cancellationToken),
            timeout, cancellationToken);
    }

    /// <inheritdoc cref="IReplicatedMap.RemoveAsync"/>
    public Task<bool> RemoveAsync(string key, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        map.RemoveAsync(key, timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.CompareAndRemoveAsync"/>
    public Task<WriteResult> CompareAndRemoveAsync(string key, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => map.CompareAndRemoveAsync(key, expected, timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.TransactWithRemovalsAsync"/>
    public Task<WriteResult> TransactWithRemovalsAsync(IReadOnlyCollection<KeyVersion> reads,
        IReadOnlyCollection<(string Key, T Value)> writes, IReadOnlyCollection<string> removals, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        // A transaction that reads a key, removes it and writes another one moves the value.
        var written = Write(writes);
        var moved = written is [] ? [] : removals.Intersect(reads.Select(read => read.Key));
        return ReplaceAsync(written.Select(write => write.Key).Concat(moved),
            () => map.TransactWithRemovalsAsync(reads, written, removals, timeout, cancellationToken), timeout, cancellationToken);
    }

    /// <inheritdoc cref="IReplicatedMap.PutEphemeralAsync"/>
    public Task<WriteResult> PutEphemeralAsync(string key, T value, long? expected = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => WriteAsync(key, value,
            bytes => map.PutEphemeralAsync(key, bytes, expected, timeout, cancellationToken), timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.IncrementAsync"/>
    /// <remarks>It does not use the serializer. Use it in a map of integers in JSON, which reads the same text.</remarks>
    public Task<MapEntry<long>> IncrementAsync(string key, long amount = 1, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => map.IncrementAsync(key, amount, timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.ListAsync"/>
    public async Task<MapPage<T>> ListAsync(string prefix = "", string? after = null, int count = int.MaxValue,
        Consistency consistency = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var page = await map.ListAsync(prefix, after, count, consistency, timeout, cancellationToken).ConfigureAwait(false);
        return new MapPage<T>(Read(page.Entries), page.Version, page.Next);
    }

    /// <inheritdoc cref="IReplicatedMap.WatchAsync"/>
    public IAsyncEnumerable<MapChange<T>> WatchAsync(string key, long? after = null, Consistency consistency = default,
        CancellationToken cancellationToken = default) =>
        ReadAsync(map.WatchAsync(key, after, consistency, cancellationToken), cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.WatchPrefixAsync"/>
    public IAsyncEnumerable<MapChange<T>> WatchPrefixAsync(string prefix, long? after = null, Consistency consistency = default,
        CancellationToken cancellationToken = default) =>
        ReadAsync(map.WatchPrefixAsync(prefix, after, consistency, cancellationToken), cancellationToken);

    /// <summary>Reports all keys with a prefix and their values, and again whenever they have changed.</summary>
    /// <remarks>
    /// <para>Each report is immutable, and shows the keys as they were at one moment, so it has all of a transaction or none of it. The
    /// mirror keeps reading while your code handles a report, and then reports only the latest state. To see each change, use a watch.
    /// </para>
    /// <para>If a write of a single key cannot be deserialized, a running mirror keeps that key's last readable value. Otherwise, as when
    /// the mirror starts later, the key is present in the report, and reading or enumerating its value throws the serializer's
    /// exception. See <see cref="OnUnreadableValue"/>.</para>
    /// </remarks>
    /// <param name="prefix">The prefix; empty for all keys.</param>
    /// <param name="cancellationToken">Stops the reports. An outage only delays them.</param>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    public IAsyncEnumerable<IReadOnlyDictionary<string, T>> MirrorAsync(string prefix, CancellationToken cancellationToken = default) =>
        Latest.OfAsync(EachStateAsync(prefix, CancellationToken.None), Runtime, cancellationToken);

    /// <summary>Writes an ephemeral key, and writes it again whenever it is removed, as after the loss of a session.</summary>
    /// <param name="key">The key. Another process's later write to it stays.</param>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Ends the call. The key stays until you remove it, or the session is closed.</param>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    /// <exception cref="MapFullException">The map would pass its limit.</exception>
    public async Task KeepEphemeralAsync(string key, T value, CancellationToken cancellationToken = default)
    {
        await foreach (var change in map.WatchAsync(key, cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            if (change.Written.Count == 0)
                await Outages.OutlastAsync(WriteAsync, Runtime, cancellationToken).ConfigureAwait(false);
        }

        // An announcement replaces that of the server's former process, which may have had a later release.
        Task<WriteResult> WriteAsync() => map.PutEphemeralAsync(key, _serializer.Write(value), cancellationToken: cancellationToken);
    }

    private async IAsyncEnumerable<IReadOnlyDictionary<string, T>> EachStateAsync(string prefix,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (state, ours) = (new MirrorState<T>(Read), map as PaxosMap);
        var unreadable = OnUnreadableValue ?? (ours is null ? null : ours.LogUnreadable);
        var changes = ours?.ListAndWatchAsync(prefix, cancellationToken) ?? ForeignMap.ListAndWatchAsync(map, prefix, cancellationToken);
        await foreach (var change in changes.ConfigureAwait(false))
            yield return state = state.After(change, unreadable);
    }

    private Task<TResult> WriteAsync<TResult>(string key, T value, Func<ReadOnlyMemory<byte>, Task<TResult>> write, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var bytes = _serializer.Write(value);
        return ReplaceAsync([key], () => write(bytes), timeout, cancellationToken);
    }

    /// <summary>
    /// Runs a write, unless it would replace a value that this process has read in part. Nothing shows that a new object is a copy of
    /// that value, so the key decides. The value may have been replaced since, so it is read again.
    /// </summary>
    private Task<TResult> ReplaceAsync<TResult>(IEnumerable<string> keys, Func<Task<TResult>> write, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        return _serializer is StateMachineJson && PartlyReadKeys<T>.Of(map) is { } partlyRead ? CheckAndWriteAsync() : write();

        async Task<TResult> CheckAndWriteAsync()
        {
            foreach (var key in keys.Where(partlyRead.MayContain))
            {
                var (present, _) = await map.GetAsync(key, timeout: timeout, cancellationToken: cancellationToken).ConfigureAwait(false);
                if (StateMachineJson.FindDropped<T>(present) is { } dropped)
                {
                    throw new InvalidOperationException(Printable.Text($"Nothing was written, because the key '{key}' in the map "
                        + $"'{map.Name}' would lose data. {dropped.Problem} To discard the value, remove the key first."));
                }
            }

            return await write().ConfigureAwait(false);
        }
    }

    private KeyValue[] Write(IEnumerable<(string Key, T Value)> writes) =>
        [.. writes.Select(w => new KeyValue(w.Key, _serializer.Write(w.Value)))];

    private MapEntry<T>[] Read(IEnumerable<MapEntry<ReadOnlyMemory<byte>>> entries) =>
        [.. entries.Select(e => new MapEntry<T>(e.Key, Read(e), e.Version))];

    private T Read(MapEntry<ReadOnlyMemory<byte>> entry)
    {
        try
        {
            if (_serializer is not StateMachineJson)
                return _serializer.Read<T>(entry.Value);
            var value = StateMachineJson.Read<T>(entry.Value, out var dropped);
            if (dropped is not null)
                PartlyReadKeys<T>.Add(map, entry.Key);
            return value;
        }
        catch (Exception failure) when (!ProcessFailure.Is(failure))
        {
            var described = UnreadableValue.Describe(failure, map.Name, entry.Key, entry.Version, typeof(T));
            if (described == failure)
                throw;
            throw described;
        }
    }

    private async IAsyncEnumerable<MapChange<T>> ReadAsync(IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> changes,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var change in changes.WithCancellation(cancellationToken).ConfigureAwait(false))
            yield return new MapChange<T>(change.Kind, change.Version, Read(change.Written), change.Removed);
    }
}
