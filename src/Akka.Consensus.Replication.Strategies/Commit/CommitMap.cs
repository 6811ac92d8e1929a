using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;
using Akka.Consensus.Transactions;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Replication.Commit;

/// <summary>A map whose writes are transactions over all copies, by one of the commit protocols.</summary>
internal sealed class CommitMap(ActorSystem system, MapSettings settings, ConsensusSettings consensus, CopyPlaces places)
    : ReplicatedMap(settings, consensus.RequestTimeout, OfferedBy(settings.Strategy))
{
    private const int MinPause = 5;
    private const int MaxPause = 200;

    private readonly IAtomicCommit _commit = AtomicCommit.Get(system);
    private readonly CopyClient _client = new(places, consensus.Client.RetryInterval);
    private readonly string? _near = settings.Nearest(consensus)?.Value;
    private volatile bool _hasData;

    protected override async Task<MapAnswer> ReadAsync(string key, Consistency consistency, TimeSpan limit,
        CancellationToken cancellationToken) =>
        await FindAsync(key, consistency != Consistency.Eventual, limit, cancellationToken).ConfigureAwait(false)
            ?? throw new ConsensusUnavailableException(
                $"No copy of '{Name}' responded within {Durations.Text(limit)}, or '{key}' is locked by an undecided transaction.");

    protected override async Task<MapResult> WriteAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        var begun = Clock.Now;
        var reason = "the copies did not answer";
        for (var pause = MinPause; limit - (Clock.Now - begun) is var left && left > TimeSpan.Zero; pause = Math.Min(2 * pause, MaxPause))
        {
            var full = await CompleteAsync(command, left, cancellationToken).ConfigureAwait(false);
            if (full?.Conflict is { } conflict)
                return conflict;
            if (full is { Command: { } complete } && await AreReadyAsync(complete, limit - (Clock.Now - begun), cancellationToken)
                .ConfigureAwait(false) && limit - (Clock.Now - begun) is var still && still > TimeSpan.Zero)
            {
                switch (await CommitAsync(complete, still, cancellationToken).ConfigureAwait(false))
                {
                    case Committed:
                        var removed = complete.Writes.Count(w => w.IsRemoval && complete.Reads.Any(r => r.Key == w.Key && r.Version > 0));
                        return new MapResult { IsWritten = true, Version = complete.Version, Removed = removed };
                    case Aborted aborted:
                        reason = aborted.Reason;
                        break;
                    default:
                        throw new OutcomeUnknownException(
                            $"The write to '{Name}' is not decided yet, or its outcome is no longer known.", null);
                }
            }

            // Somebody else writes the same keys, or a copy is away.
            await Task.Delay(Random.Shared.Next(pause) + 1, cancellationToken).ConfigureAwait(false);
        }

        throw new ConsensusUnavailableException(
            $"Nothing was written to '{Name}' within {Durations.Text(limit)} ({reason}). A write needs all {places.Nodes.Length} copies.");
    }

    private static Guarantees OfferedBy(string strategy) => new()
    {
        Strategy = strategy,
        Consistency = Consistency.Linearizable,
        HasTransactions = true,
        KeepsAcknowledgedWrites = strategy != Strategies.TwoPhase,
        AfterLoss = Availability.ReadOnly,
        NeedsPromotion = false,
        Limits = "All copies must take part in a write: while one is away, there are only reads, of any one copy. " + strategy switch
        {
            Strategies.TwoPhase => "If the coordinator of a write is lost before the copies know the decision, its keys can neither be "
                + "read nor written until it is back. If its disk is lost, too, so is that write.",
            Strategies.ThreePhase => "If the network is divided, or a node is slow, copies may disagree for ever.",
            _ => "If the coordinator of a write is lost, another voter decides, while a majority of them is there.",
        },
    };

    private async Task<MapAnswer?> FindAsync(string key, bool isLatest, TimeSpan limit, CancellationToken cancellationToken)
    {
        var question = new MapMessage { Get = new GetRequest { Key = key, IsLatest = isLatest } };
        var answer = (await _client.AskAnyAsync(_near, question, limit, cancellationToken).ConfigureAwait(false))?.Answer;
        if (answer is { Position: > 0 })
            _hasData = true;
        return answer;
    }

    /// <summary>
    /// The first write waits until all copies answer. While it is undecided, a copy that does not yet know that the map is new cannot find
    /// that out, and so could not vote yes.
    /// </summary>
    private async Task<bool> AreReadyAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (_hasData)
            return true;
        var question = new MapMessage { Get = new GetRequest { Key = command.Reads[0].Key } };
        var patience = limit < consensus.Client.RetryInterval ? limit : consensus.Client.RetryInterval;
        var answers = await _client.AskAllAsync(question, patience, cancellationToken).ConfigureAwait(false);
        return answers.All(a => a.Answer?.Answer is not null);
    }

    /// <summary>
    /// Adds the present versions of the keys that are written and were not read, and the next one. So every copy gives the same version to
    /// a value, though copies carry out transactions over other keys in another order.
    /// </summary>
    /// <returns>The command, or a read of the caller's that is out of date; null if no copy answered.</returns>
    private async Task<(MapCommand? Command, MapResult? Conflict)?> CompleteAsync(MapCommand command, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var complete = new MapCommand { Writes = { command.Writes } };
        var read = command.Reads.ToDictionary(r => r.Key, r => r.Version, StringComparer.Ordinal);
        foreach (var key in read.Keys.Union(command.Writes.Select(w => w.Key), StringComparer.Ordinal))
        {
            if (await FindAsync(key, isLatest: true, limit, cancellationToken).ConfigureAwait(false) is not { } found)
                return null;
            if (read.TryGetValue(key, out var expected) && expected != found.Version)
                return (null, new MapResult { Version = found.Version, Conflict = key });
            complete.Reads.Add(new MapRead { Key = key, Version = found.Version });
            complete.Version = Math.Max(complete.Version, Math.Max(found.Version, found.RemovedAt));
        }

        complete.Version += complete.Writes.Count == 0 ? 0 : 1;
        MapLimits.Check(complete);
        return (complete, null);
    }

    private async Task<TransactionOutcome> CommitAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        var transaction = _commit.Begin(new TransactionOptions { Protocol = ProtocolOf(Settings.Strategy) });
        var nodes = places.Nodes;
        command.Copies = nodes.Length;
        foreach (var node in nodes)
        {
            if (places.Find(node) is not { } copy)
                return new Aborted($"nobody knows where {node} is");
            transaction.Enlist(copy, command);
        }

        return await transaction.CommitAsync(limit == TimeSpan.MaxValue ? Timeout.InfiniteTimeSpan : limit, cancellationToken)
            .ConfigureAwait(false);
    }

    private static CommitProtocol ProtocolOf(string strategy) => strategy switch
    {
        Strategies.TwoPhase => CommitProtocol.TwoPhase,
        Strategies.ThreePhase => CommitProtocol.ThreePhase,
        _ => CommitProtocol.PaxosCommit,
    };
}
