using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Feeds;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Google.Protobuf;

namespace Akka.Consensus.Replication.Paxos;

/// <summary>A map that the replicated log keeps: each write is a command of the log.</summary>
/// <remarks>Its watches share their queries, so a process should have one instance for each map.</remarks>
/// <param name="machines">The state machines of the process's session.</param>
/// <param name="settings">The settings of the map.</param>
/// <param name="near">The node whose copy is read first if any copy will do; null for no preference.</param>
internal sealed class PaxosMap(ReplicatedStateMachines machines, MapSettings settings, NodeId? near)
    : ReplicatedMap(settings, machines.Session.Settings.RequestTimeout, Offered)
{
    private static readonly Guarantees Offered = new()
    {
        Strategy = Strategies.Paxos,
        Consistency = Consistency.Linearizable,
        HasTransactions = true,
        KeepsAcknowledgedWrites = true,
        AfterLoss = Availability.ReadWrite,
        NeedsPromotion = false,
        Limits = "A majority of the voters must be up. Without one there are only reads of one copy.",
    };

    private readonly ReplicatedStateMachines _machines = machines;
    private readonly string _machine = StateMachineSetup.NameOfMap(settings.Name);
    private readonly LogLimit _unreadable = new(machines.Session.Log);

    public override CausalToken Seen => _machines.Seen;

    public ClientRuntime Runtime => _machines.Session.Runtime;

    /// <summary>For the commands and queries that a voter of the first version would misread.</summary>
    private IReplicatedStateMachines Complete => ((IReplicatedStateMachines)_machines).WithVersion(MapStateMachine.CompleteVersion);

    private Watcher Watcher => LazyInitializer.EnsureInitialized(ref field, () => new(AskForWatchAsync, new FeedClient(_machines.Session)));

    public override Task<WriteResult> PutEphemeralAsync(string key, ReadOnlyMemory<byte> value, long? expected = null,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        MapLimits.CheckValue(value, nameof(value));
        ArgumentOutOfRangeException.ThrowIfNegative(expected ?? 0, nameof(expected));
        var write = PutOf(new KeyValue(key, value));
        write.Kind = MapWrite.Types.Kind.PutEphemeral;
        return TryRunAsync(expected is { } version ? [new KeyVersion(key, version)] : [], [write], timeout, cancellationToken);
    }

    public override async Task<MapEntry<long>> IncrementAsync(string key, long amount = 1, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        var write = new MapWrite { Key = key, Kind = MapWrite.Types.Kind.Increment, Amount = amount };
        var result = await RunAsync([], [write], timeout, cancellationToken).ConfigureAwait(false);
        return new MapEntry<long>(key, result.Number, result.Version);
    }

    public override async Task<MapPage<ReadOnlyMemory<byte>>> ListAsync(string prefix = "", string? after = null, int count = int.MaxValue,
        Consistency consistency = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        MapLimits.CheckPrefix(prefix, nameof(prefix));
        MapLimits.CheckPrefix(after ?? "", nameof(after));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        var query = new MapQuery { Kind = MapQuery.Types.Kind.List, Key = prefix, AfterKey = after ?? "", Count = count };
        var answer = await QueryAsync(Complete, query, consistency, timeout, cancellationToken).ConfigureAwait(false);
        var entries = answer.Page.Entries;
        return new([.. entries.Select(WholeList.EntryOf)], answer.Position, answer.Page.IsLast ? null : entries[^1].Key);
    }

    /// <summary>Reads all keys with a prefix as they were at one version. Unlike a mirror, it does not outlast an outage.</summary>
    public async Task<MapPage<ReadOnlyMemory<byte>>> ListWholeAsync(string prefix, CancellationToken cancellationToken)
    {
        MapLimits.CheckPrefix(prefix, nameof(prefix));
        return await WholeList.TryReadAsync(prefix, query => QueryAsync(Complete, query, default, timeout: null, cancellationToken))
            .ConfigureAwait(false) ?? throw new ConsensusUnavailableException(
                $"The map '{Name}' changed faster than it could be listed. Try again, or list a longer prefix.");
    }

    /// <inheritdoc cref="Watcher.ListAndWatchAsync"/>
    public IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> ListAndWatchAsync(string prefix, CancellationToken cancellationToken)
    {
        MapLimits.CheckPrefix(prefix, nameof(prefix));
        return Watcher.ListAndWatchAsync(prefix, cancellationToken);
    }

    public override IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> WatchAsync(string key, long? after = null,
        Consistency consistency = default, CancellationToken cancellationToken = default)
    {
        MapLimits.CheckKey(key, nameof(key));
        return Watch(new Topic(key, IsPrefix: false), after, consistency, cancellationToken);
    }

    public override IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> WatchPrefixAsync(string prefix, long? after = null,
        Consistency consistency = default, CancellationToken cancellationToken = default)
    {
        MapLimits.CheckPrefix(prefix, nameof(prefix));
        return Watch(new Topic(prefix, IsPrefix: true), after, consistency, cancellationToken);
    }

    /// <summary>Reports a value that a mirror cannot read.</summary>
    public void LogUnreadable(string key, Exception failure)
    {
        if (_unreadable.TryPass("value that cannot be read", key, subjects: $"keys of the map '{Name}'"))
            _machines.Session.Log.Warning("A mirror of the map '{0}' cannot read the key '{1}'. {2}", Name, key, failure.Message);
    }

    protected override async Task<MapResult> WriteAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        command.KnowsFailures = true;
        var target = command.Writes.All(w => w.Kind == MapWrite.Types.Kind.Put) ? _machines : Complete;
        var result = MapResult.Parser.ParseFrom((await AskAsync(ApplyAsync).ConfigureAwait(false)).Span);
        return result.Failure switch
        {
            MapResult.Types.Failure.None => result,
            MapResult.Types.Failure.NotANumber => throw new InvalidOperationException(
                $"'{command.Writes[0].Key}' cannot be incremented. Its value is not a 64-bit integer in decimal text."),
            MapResult.Types.Failure.Overflow => throw new OverflowException(
                $"'{command.Writes[0].Key}' cannot be incremented by {command.Writes[0].Amount}. The sum does not fit into 64 bits."),
            _ => throw new MapFullException($"The map '{Name}' is full, and nothing was written. Remove keys, or write smaller values. "
                + "If the voters' memory sets the limit, give them more."),
        };

        async Task<ReadOnlyMemory<byte>> ApplyAsync()
        {
            var bytes = command.ToByteArray();
            try
            {
                return await target.ApplyAsync(_machine, bytes, limit, cancellationToken).ConfigureAwait(false);
            }
            catch (StateMachineException refused) when (refused.Refusal == Refusal.NoMap)
            {
                return MapStateMachine.ApplyToEmpty(bytes).ToByteArray();
            }
        }
    }

    protected override async Task<MapAnswer> ReadAsync(string key, Consistency consistency, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var query = new MapQuery { Key = key }.ToByteArray();
        var floor = consistency.AtLeast(Seen.Index);
        if (near is { } copy && !consistency.IsLinearizable
            && await TryReadAsync(copy, query, floor, limit, cancellationToken).ConfigureAwait(false) is { } own)
        {
            return own;
        }

        return Parse(await AskAsync(() => _machines.QueryAsync(_machine, query, consistency, limit, cancellationToken))
            .ConfigureAwait(false));
    }

    /// <summary>Reads one copy; null if it is silent, or has not yet applied a log index.</summary>
    private async Task<MapAnswer?> TryReadAsync(NodeId copy, ReadOnlyMemory<byte> query, LogIndex floor, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var retry = _machines.Session.Settings.Core.RetryInterval;
        var patience = limit < retry ? limit : retry;
        try
        {
            var (answer, applied) = await _machines.QueryAsync(_machine, query, copy, patience, cancellationToken).ConfigureAwait(false);
            return applied >= floor ? Parse(answer) : null;
        }
        catch (ConsensusUnavailableException)
        {
            return null;
        }
        catch (StateMachineException)
        {
            return null; // another node may be able to answer
        }
    }

    private IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> Watch(Topic topic, long? after, Consistency consistency,
        CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(after ?? 0, nameof(after));
        return Watcher.RunAsync(topic, after, consistency, cancellationToken);
    }

    private Task<MapAnswer> AskForWatchAsync(MapQuery query, Consistency consistency, long feed, bool mayWait,
        CancellationToken cancellationToken)
    {
        var session = _machines.Session;
        var target = new ReplicatedStateMachines(session, session.Settings.RequestTimeout, MapStateMachine.CompleteVersion)
        {
            Feed = feed,
            MayWait = mayWait,
        };
        return QueryAsync(target, query, consistency, timeout: null, cancellationToken);
    }

    private async Task<MapAnswer> QueryAsync(IReplicatedStateMachines target, MapQuery query, Consistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken) => Parse(await AskAsync(
            () => target.QueryAsync(_machine, query.ToByteArray(), consistency, LimitOf(timeout), cancellationToken))
            .ConfigureAwait(false));

    private static MapAnswer Parse(ReadOnlyMemory<byte> answer) => MapAnswer.Parser.ParseFrom(answer.Span);

    private async Task<ReadOnlyMemory<byte>> AskAsync(Func<Task<ReadOnlyMemory<byte>>> ask)
    {
        try
        {
            return await ask().ConfigureAwait(false);
        }
        catch (StateMachineException failed) when (failed.Refusal == Refusal.Stopped)
        {
            throw new ConsensusUnavailableException($"The map '{Name}' is unavailable. {failed.Message}");
        }
        catch (StateMachineException failed)
        {
            throw new ConsensusConfigurationException($"The map '{Name}' cannot serve this call. {failed.Message}");
        }
    }
}
