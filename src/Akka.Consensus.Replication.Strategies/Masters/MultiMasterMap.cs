using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Masters;

/// <summary>A map whose copies all take writes, and merge them later.</summary>
internal sealed class MultiMasterMap(MapSettings settings, ConsensusSettings consensus, CopyPlaces places)
    : ReplicatedMap(settings, consensus.RequestTimeout, Offered)
{
    private static readonly Guarantees Offered = new()
    {
        Strategy = Strategies.MultiMaster,
        Consistency = Consistency.Eventual,
        HasTransactions = false,
        KeepsAcknowledgedWrites = false,
        AfterLoss = Availability.ReadWrite,
        NeedsPromotion = false,
        Limits = "Any copy takes a write, and acknowledges it when it is on its own disk. Of concurrent writes to a key the latest one by "
            + "the clocks of the nodes counts, and the others are discarded.",
    };

    private readonly CopyClient _client = new(places, consensus.Client.RetryInterval);
    private readonly string? _near = settings.Nearest(consensus)?.Value;
    private int _silences;

    public override Task<IReadOnlyList<DiscardedWrite>> ListDiscardedAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        DiscardedPages.ReadAllAsync(Name, _client, places, LimitOf(timeout), cancellationToken);

    protected override async Task<MapAnswer> ReadAsync(string key, Consistency consistency, TimeSpan limit,
        CancellationToken cancellationToken) =>
        (await _client.AskAnyAsync(_near, new MapMessage { Get = new GetRequest { Key = key } }, limit, cancellationToken)
            .ConfigureAwait(false))?.Answer
            ?? throw new ConsensusUnavailableException($"No copy of '{Name}' responded within {Durations.Text(limit)}.");

    /// <summary>
    /// Asks one copy, once: a second one would write the value again, perhaps over a later one. If it is silent, the next call asks
    /// another, unless it is this node's own copy: no partition cuts that one off.
    /// </summary>
    protected override async Task<MapResult> WriteAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        places.Termination.ThrowIfTerminated();
        var nodes = places.Nodes.Where(n => places.Find(n) is not null).ToList();
        if (nodes.Count == 0)
            throw new ConsensusUnavailableException($"The address of a copy of '{Name}' is not known yet.");
        var isOwn = _near == consensus.NodeId.Value && nodes.Contains(_near); // a node that has joined later has no copy
        var silences = isOwn ? 0 : Volatile.Read(ref _silences);
        var node = nodes[(Math.Max(0, nodes.IndexOf(_near ?? "")) + silences) % nodes.Count];
        var answer = await _client.AskAsync(node, new MapMessage { Run = command }, limit, cancellationToken).ConfigureAwait(false);
        if (answer?.Result is { } result)
            return result;
        Interlocked.CompareExchange(ref _silences, (silences + 1) % nodes.Count, silences);
        throw new OutcomeUnknownException(
            $"{node} did not respond within {Durations.Text(limit)}. The value may have been written, or may be written later.", null);
    }
}
