using Akka.Consensus.Locks;

namespace Akka.Consensus.Replication;

/// <summary>
/// A map whose values are of one type. Each call behaves and fails like that of <see cref="IReplicatedMap"/>. Thread-safe.
/// </summary>
/// <typeparam name="T">The type of the values.</typeparam>
/// <param name="map">The map.</param>
/// <param name="serializer">The serializer of the values; null for JSON.</param>
public sealed class TypedMap<T>(IReplicatedMap map, IStateMachineSerializer? serializer = null)
{
    private readonly IStateMachineSerializer _serializer = serializer ?? StateMachineJson.Instance;

    /// <inheritdoc cref="IReplicatedMap.GetAsync"/>
    /// <returns>The value and its version; the default value and 0 if the key was never written.</returns>
    public async Task<(T? Value, long Version)> GetAsync(string key, Consistency consistency = default, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var (bytes, version) = await map.GetAsync(key, consistency, timeout, cancellationToken).ConfigureAwait(false);
        return (version == 0 ? default : _serializer.Read<T>(bytes), version);
    }

    /// <inheritdoc cref="IReplicatedMap.PutAsync"/>
    public Task<long> PutAsync(string key, T value, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        map.PutAsync(key, _serializer.Write(value), timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.CompareAndSetAsync"/>
    public Task<WriteResult> CompareAndSetAsync(string key, T value, long expected, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        map.CompareAndSetAsync(key, _serializer.Write(value), expected, timeout, cancellationToken);

    /// <inheritdoc cref="IReplicatedMap.TransactAsync"/>
    public Task<WriteResult> TransactAsync(IReadOnlyCollection<KeyVersion> reads, IReadOnlyCollection<(string Key, T Value)> writes,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        map.TransactAsync(reads, [.. writes.Select(w => new KeyValue(w.Key, _serializer.Write(w.Value)))], timeout, cancellationToken);
}
