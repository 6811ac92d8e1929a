using System.Collections.Concurrent;
using System.Globalization;
using Akka.Consensus.Actors;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>A write that was acknowledged.</summary>
/// <param name="Key">Its key, which was written only once.</param>
/// <param name="At">When the client was told.</param>
internal readonly record struct AcknowledgedWrite(string Key, TimeSpan At);

/// <summary>A client that writes new keys at one copy, a few at a time, and finds out later which of them are gone.</summary>
internal sealed class KeptWrites(MapClient client)
{
    private const string Prefix = "kept-";
    private const int Writers = 4;
    private const int Readers = 16;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // How often a key is read that does not answer: a write that is not decided blocks its key.
    private const int Attempts = 3;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly ConcurrentQueue<AcknowledgedWrite> _acknowledged = [];

    /// <summary>Writes until it is told to stop.</summary>
    public Task RunAsync(CancellationToken over) =>
        Task.WhenAll(Enumerable.Range(1, Writers).Select(writer => RunAsync(writer, over)));

    /// <summary>Reads all acknowledged writes at another copy. Call it when the writer has ended.</summary>
    /// <param name="other">A client of the other copy.</param>
    /// <param name="lostAt">When the writer's copy was lost.</param>
    /// <param name="stop">Ends it early.</param>
    /// <returns>The result; null if there is no such write, or none can be read.</returns>
    public async Task<LossFigures?> CountAsync(MapClient other, TimeSpan lostAt, CancellationToken stop)
    {
        var found = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        await Parallel.ForEachAsync(_acknowledged, new ParallelOptions { MaxDegreeOfParallelism = Readers, CancellationToken = stop },
            async (write, end) =>
            {
                for (var attempt = 0; attempt < Attempts && !found.ContainsKey(write.Key); attempt++)
                {
                    var reply = await other.CallAsync(new MapCall { Operation = MapOperation.ReadLatest, Key = write.Key }, Patience, end);
                    if (reply.Outcome == MapOutcome.Done)
                        found[write.Key] = MapClient.Number(reply.Value) != 0;
                }
            });
        return found.IsEmpty ? null : Compare(_acknowledged, found, lostAt);
    }

    /// <summary>Counts the acknowledged writes that are gone.</summary>
    /// <param name="acknowledged">The writes.</param>
    /// <param name="found">Whether each key that could be read had its value.</param>
    /// <param name="lostAt">When the writer's copy was lost.</param>
    public static LossFigures Compare(IReadOnlyCollection<AcknowledgedWrite> acknowledged, IReadOnlyDictionary<string, bool> found,
        TimeSpan lostAt)
    {
        var gone = acknowledged.Where(w => found.TryGetValue(w.Key, out var isThere) && !isThere).ToList();
        return new LossFigures(acknowledged.Count, gone.Count, acknowledged.Count(w => !found.ContainsKey(w.Key)),
            gone.Count == 0 ? TimeSpan.Zero : lostAt - gone.Min(w => w.At));
    }

    private async Task RunAsync(int writer, CancellationToken over)
    {
        for (var number = 1; !over.IsCancellationRequested; number++)
        {
            var key = string.Create(CultureInfo.InvariantCulture, $"{Prefix}{writer}-{number}");
            if ((await client.WriteAsync(key, number, Patience, CancellationToken.None)).Outcome == MapOutcome.Done)
                _acknowledged.Enqueue(new AcknowledgedWrite(key, Clock.Now));
            await Task.Delay(Pause, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
