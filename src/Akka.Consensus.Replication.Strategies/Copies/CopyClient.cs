using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Copies;

/// <summary>Asks the copies of a map. Thread-safe.</summary>
/// <param name="places">Where they are.</param>
/// <param name="retryInterval">How long to wait for one copy before another is asked.</param>
internal sealed class CopyClient(CopyPlaces places, TimeSpan retryInterval)
{
    /// <summary>How long to wait before a question that was refused is asked again.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Asks a copy once.</summary>
    /// <returns>Its answer; null if there is none in time.</returns>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated. The copy may have received the question.</exception>
    public async Task<MapMessage?> AskAsync(string node, MapMessage question, TimeSpan limit, CancellationToken cancellationToken)
    {
        places.Termination.ThrowIfTerminated();

        // The time may have run out since the caller last looked.
        if (limit <= TimeSpan.Zero)
            return null;
        if (places.Find(node) is not { } copy)
        {
            await Task.Delay(limit < Pause ? limit : Pause, cancellationToken).ConfigureAwait(false);
            return null;
        }

        try
        {
            var answer = copy.Ask<MapMessage>(places.For(node, question), limit == TimeSpan.MaxValue ? null : limit, cancellationToken);
            return await places.Termination.WaitUnlessTerminatedAsync(answer).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Asks all copies.</summary>
    /// <returns>The answers by node; null for those that are silent.</returns>
    public async Task<IReadOnlyList<(string Node, MapMessage? Answer)>> AskAllAsync(MapMessage question, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        places.Termination.ThrowIfTerminated();
        var nodes = places.Nodes;
        var answers = await Task.WhenAll(nodes.Select(n => AskAsync(n, question, limit, cancellationToken))).ConfigureAwait(false);
        return [.. nodes.Zip(answers)];
    }

    /// <summary>Asks one copy after another until one answers and does not refuse. Only for questions that change nothing.</summary>
    /// <param name="first">The node to ask first, if it has a copy; null for any.</param>
    /// <param name="question">The question.</param>
    /// <param name="limit">How long to go on.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The answer; null if there is none in time.</returns>
    public async Task<MapMessage?> AskAnyAsync(string? first, MapMessage question, TimeSpan limit, CancellationToken cancellationToken)
    {
        var begun = Clock.Now;
        for (var i = 0; Clock.Now - begun < limit; i++)
        {
            places.Termination.ThrowIfTerminated();
            var nodes = places.Nodes;
            if (!nodes.IsEmpty)
            {
                var from = nodes.IndexOf(first ?? "") is var index and >= 0 ? index : Random.Shared.Next(nodes.Length);
                var left = limit - (Clock.Now - begun);
                var answer = await AskAsync(nodes[(from + i) % nodes.Length], question, left < retryInterval ? left : retryInterval,
                    cancellationToken).ConfigureAwait(false);
                if (answer is not null and not { ContentCase: MapMessage.ContentOneofCase.Refusal })
                    return answer;
            }

            if (nodes.IsEmpty || i % nodes.Length == nodes.Length - 1)
                await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }
}
