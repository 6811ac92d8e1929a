using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Replication;

// The calls that run until they are cancelled, also through outages.
public sealed partial class TypedMap<T>
{
    private const int RetryMilliseconds = 500;

    /// <summary>Reports all keys with a prefix and their values, and again after each change. Each report is immutable.</summary>
    /// <remarks>
    /// More than 30 KiB are read in pages, so the first reports may show only a part of a concurrent transaction. While a key's value
    /// cannot be deserialized, the key keeps the last value that this mirror could read. Without one, it is left out. See
    /// <see cref="OnUnreadableValue"/>.
    /// </remarks>
    /// <param name="prefix">The prefix; empty for all keys.</param>
    /// <param name="cancellationToken">Stops the reports. An outage only delays them.</param>
    /// <exception cref="NotSupportedException">The strategy is not <c>paxos</c>.</exception>
    public async IAsyncEnumerable<IReadOnlyDictionary<string, T>> MirrorAsync(string prefix,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var entries = ImmutableSortedDictionary.CreateBuilder<string, T>(StringComparer.Ordinal);
        var report = OnUnreadableValue ?? (map is Paxos.PaxosMap paxos ? paxos.LogUnreadable : null);
        var pages = new List<(string? LastKey, long Version)>();
        await foreach (var change in map.WatchPrefixAsync(prefix, cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            if (change.Kind != MapChangeKind.Changed)
                await ReadAllAsync().ConfigureAwait(false);
            foreach (var entry in change.Written.Where(entry => change.Version > ListedVersionOf(entry.Key)))
                Set(entry);
            entries.RemoveRange(change.Removed.Where(key => change.Version > ListedVersionOf(key)));
            yield return entries.ToImmutable();
        }

        // The watch began before the list, and must not set a key back.
        long ListedVersionOf(string key) => pages.Find(p => p.LastKey is null || string.CompareOrdinal(key, p.LastKey) <= 0).Version;

        void Set(MapEntry<ReadOnlyMemory<byte>> entry)
        {
            try
            {
                entries[entry.Key] = Read(entry);
            }
            catch (Exception failure) when (report is not null && !ProcessFailure.Is(failure))
            {
                // The former value stays, so that a mistyped write does not act as a removal.
                report(entry.Key, failure);
            }
        }

        async Task ReadAllAsync()
        {
            var absent = entries.Keys.ToHashSet(StringComparer.Ordinal);
            pages.Clear();
            do
            {
                var after = pages.LastOrDefault().LastKey;
                var page = await RetryAsync(() => ListAfterAsync(after), cancellationToken).ConfigureAwait(false);
                foreach (var entry in page.Entries)
                    Set(entry);
                absent.ExceptWith(page.Entries.Select(entry => entry.Key));
                pages.Add((page.Next, page.Version));
            }
            while (pages[^1].LastKey is not null);

            entries.RemoveRange(absent);
        }

        Task<MapPage<ReadOnlyMemory<byte>>> ListAfterAsync(string? after) => map is Paxos.PaxosMap ours
            ? ours.ListForMirrorAsync(prefix, after, cancellationToken)
            : map.ListAsync(prefix, after, cancellationToken: cancellationToken);
    }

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
                await RetryAsync(WriteAsync, cancellationToken).ConfigureAwait(false);
        }

        // An announcement replaces that of the server's former process, which may have had a later release.
        Task<WriteResult> WriteAsync() => map.PutEphemeralAsync(key, _serializer.Write(value), cancellationToken: cancellationToken);
    }

    private async Task<TResult> RetryAsync<TResult>(Func<Task<TResult>> call, CancellationToken cancellationToken)
    {
        var runtime = (map as Paxos.PaxosMap)?.Runtime ?? ClientRuntime.Real;
        while (true)
        {
            try
            {
                return await call().ConfigureAwait(false);
            }
            catch (Exception outage)
                when (outage is ConsensusUnavailableException or ConsensusOverloadedException or OutcomeUnknownException)
            {
                await runtime.DelayAsync(TimeSpan.FromMilliseconds(RetryMilliseconds), cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
