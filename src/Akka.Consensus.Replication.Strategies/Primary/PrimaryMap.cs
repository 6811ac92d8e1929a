using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Primary;

/// <summary>A map that one node serves: with slaves that follow it at once, or with backups.</summary>
internal sealed class PrimaryMap(MapSettings settings, ConsensusSettings consensus, CopyPlaces places)
    : ReplicatedMap(settings, consensus.RequestTimeout, settings.Strategy == Strategies.MasterSlave ? MasterSlave : Backups)
{
    private static readonly Guarantees MasterSlave = new()
    {
        Strategy = Strategies.MasterSlave,
        Consistency = Consistency.Linearizable,
        HasTransactions = true,
        KeepsAcknowledgedWrites = false,
        AfterLoss = Availability.ReadOnly,
        NeedsPromotion = true,
        Limits = "The master acknowledges a write when it is on its own disk, and ships it then. While the master is away, the slaves only "
            + "serve reads, at other levels than Linearizable. When another one is promoted, what had not been shipped is discarded: all "
            + "levels hold between promotions. A master that is cut off from the others goes on until it hears of the promotion.",
    };

    private static readonly Guarantees Backups = new()
    {
        Strategy = Strategies.Backups,
        Consistency = Consistency.Linearizable,
        HasTransactions = true,
        KeepsAcknowledgedWrites = false,
        AfterLoss = Availability.Down,
        NeedsPromotion = true,
        Limits = "One node serves, and alone has what was written since the last backup. While it is away, nobody reads or writes. When a "
            + "backup is promoted, later writes are discarded: all levels hold between promotions.",
    };

    private static readonly TimeSpan StatusLimit = TimeSpan.FromSeconds(1);

    private readonly CopyClient _client = new(places, consensus.Client.RetryInterval);
    private readonly string? _near = settings.Nearest(consensus)?.Value;
    private string? _server;
    private long _seen;

    public override CausalToken Seen => new(new LogIndex(Volatile.Read(ref _seen)));

    protected override async Task<MapResult> WriteAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        var begun = Clock.Now;
        while (true)
        {
            var server = await FindServerAsync(begun, limit, cancellationToken).ConfigureAwait(false);
            var answer = await _client.AskAsync(server, new MapMessage { Run = command }, Left(begun, limit), cancellationToken)
                .ConfigureAwait(false);
            if (answer?.Result is { } result)
            {
                See(result.Version);
                return result;
            }

            _server = null;
            if (answer is null)
            {
                throw new OutcomeUnknownException($"{server}, the primary of the map '{Name}', did not respond in time. "
                    + "The write may have been applied, or may be applied later.", null);
            }

            if (answer.Refusal?.Reason == Refusal.Types.Reason.Overloaded)
                throw new ConsensusOverloadedException(
                    $"{server}, the primary of the map '{Name}', has too many pending writes. Try again later.");
        }
    }

    protected override async Task<MapAnswer> ReadAsync(string key, Consistency consistency, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var question = new MapMessage
        {
            Get = new GetRequest { Key = key, IsLatest = consistency.IsLinearizable, Floor = consistency.AtLeast(Seen.Index).Value },
        };
        var first = consistency.IsLinearizable ? _server : _near;
        var answer = (await _client.AskAnyAsync(first, question, limit, cancellationToken).ConfigureAwait(false))?.Answer
            ?? throw Unavailable(limit);
        See(answer.Position);
        return answer;
    }

    public override async Task<IReadOnlyList<MapCopy>> ListCopiesAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var answers = await _client.AskAllAsync(new MapMessage { Status = new StatusRequest() }, LimitOf(timeout ?? StatusLimit),
            cancellationToken).ConfigureAwait(false);
        return [.. from answer in answers
                   let copy = answer.Answer?.Copy
                   select new MapCopy(answer.Node, copy is null, copy?.Serves ?? false, copy?.Position ?? 0)];
    }

    public override async Task PromoteAsync(string node, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        if (!places.Nodes.Contains(node))
            throw new ArgumentException(
                $"'{node}' has no copy of the map. The copies are on {string.Join(", ", places.Nodes)}.", nameof(node));
        var limit = LimitOf(timeout);
        var answer = await _client.AskAsync(node, new MapMessage { Promote = new PromoteRequest() }, limit, cancellationToken)
            .ConfigureAwait(false);
        if (answer is null)
            throw new ConsensusUnavailableException($"{node} did not respond within {Durations.Text(limit)}.");
        if (answer.Refusal is not null)
            throw new InvalidOperationException($"{node} has no copy of '{Name}' yet. Promote another one.");
        _server = node;
    }

    public override Task<IReadOnlyList<DiscardedWrite>> ListDiscardedAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        DiscardedPages.ReadAllAsync(Name, _client, places, LimitOf(timeout), cancellationToken);

    private void See(long position)
    {
        for (var seen = Volatile.Read(ref _seen); seen < position; seen = Volatile.Read(ref _seen))
            Interlocked.CompareExchange(ref _seen, position, seen);
    }

    private async Task<string> FindServerAsync(TimeSpan begun, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (_server is { } known)
            return known;
        while (Left(begun, limit) is var left && left > TimeSpan.Zero)
        {
            var patience = left < consensus.Client.RetryInterval ? left : consensus.Client.RetryInterval;
            var answers = await _client.AskAllAsync(new MapMessage { Status = new StatusRequest() }, patience, cancellationToken)
                .ConfigureAwait(false);

            // A former master that has not heard of the promotion says so, too. The position of the new one is higher.
            if (answers.Where(a => a.Answer?.Copy is { Serves: true }).OrderByDescending(a => a.Answer!.Copy.Position).Select(a => a.Node)
                .FirstOrDefault() is { } server)
            {
                return _server = server;
            }

            await Task.Delay(CopyClient.Pause, cancellationToken).ConfigureAwait(false);
        }

        throw Unavailable(limit);
    }

    private ConsensusUnavailableException Unavailable(TimeSpan limit) => new(
        $"No copy of '{Name}' that can serve the request responded within {Durations.Text(limit)}. "
        + "If the primary is lost, promote another node. If it restarted while a copy was unreachable, promote it again.");

    private static TimeSpan Left(TimeSpan begun, TimeSpan limit) => limit == TimeSpan.MaxValue ? limit : limit - (Clock.Now - begun);
}
