using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;
using Akka.Persistence;

namespace Akka.Consensus.Replication.Masters;

/// <summary>
/// A copy of a map whose copies all take writes. Akka.DistributedData merges them; this actor makes them durable, because the durable store
/// of Akka.DistributedData must be configured by the application. What is written is also sent to the other copies until they have it, and
/// everything to one that was away: gossip takes seconds, and cannot carry many large values in a message.
/// </summary>
internal sealed class MasterCopy : UntypedPersistentActor
{
    // After so many events, and as many as there are entries, the journal gets all entries anew, and loses what is older.
    private const int CheckpointInterval = 10_000;
    private const int EntriesAtOnce = 100;

    private readonly Dictionary<string, MergedEntry> _recovered = new(StringComparer.Ordinal);
    private readonly WriteOrder<Action> _writes = new(action => action());
    private readonly MasterStore _store;
    private readonly CopyPlaces _places;
    private readonly Resending _resending;
    private readonly string _map;
    private readonly string _self;
    private readonly int _index;
    private bool _isLoaded;
    private int _events;
    private int _entries;

    public MasterCopy(string map, string self, CopyPlaces places, TimeSpan retryInterval)
    {
        (_map, _self, _places, _index) = (map, self, places, places.Nodes.IndexOf(self));
        _store = new MasterStore(Context.System, map);
        _resending = new Resending(_store, new CopyClient(places, retryInterval));
        PersistenceId = $"consensus-map-{map}-{self}-masters";
        JournalPluginId = MapJournal.PluginId;
    }

    public override string PersistenceId { get; }

    private IEnumerable<string> Others => _places.Nodes.Where(n => n != _self);

    protected override void PostStop()
    {
        Cluster.Cluster.Get(Context.System).Unsubscribe(Self);
        _resending.Stop();
        base.PostStop();
    }

    protected override void OnRecover(object message)
    {
        if (message is MapEvent { Merged: { } entry })
        {
            _events++;

            // A checkpoint may store an entry after a newer one.
            _recovered[entry.Key] = _recovered.TryGetValue(entry.Key, out var before)
                ? new MergedValue(before).Merge(new MergedValue(entry)).Entry
                : entry;
        }
        else if (message is RecoveryCompleted)
        {
            _ = LoadAsync([.. _recovered.Values]).PipeTo(Self);
            _recovered.Clear();
        }
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case Loaded:
                _isLoaded = true;
                Stash.UnstashAll();
                Cluster.Cluster.Get(Context.System).Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsSnapshot,
                    typeof(ClusterEvent.MemberUp), typeof(ClusterEvent.ReachableMember));
                foreach (var node in Others)
                    _ = _resending.SendAllAsync(node);
                break;
            case Status.Failure failure:
                throw new InvalidOperationException($"The map {_map} cannot be read or stored.", failure.Cause);
            case MapMessage when !_isLoaded:
                Stash.Stash();
                break;
            case MapMessage payload when _places.Accepts(payload, Sender):
                _ = AnswerAsync(payload, Sender).PipeTo(Self);
                break;
            case Answer answer:
                Store(answer);
                break;
            case Checkpoint checkpoint:
                Store(checkpoint);
                break;
            case ClusterEvent.MemberStatusChange up:
                Resend(up.Member.Address);
                break;
            case ClusterEvent.ReachabilityEvent back:
                Resend(back.Member.Address);
                break;
        }
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        // By default this is only logged, and the actor would continue although an event is missing.
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    private async Task<Loaded> LoadAsync(IReadOnlyList<MergedEntry> entries)
    {
        foreach (var entry in entries)
            await _store.UpdateAsync(entry.Key, before => before.Merge(new MergedValue(entry))).ConfigureAwait(false);
        return new Loaded();
    }

    private async Task<Answer> AnswerAsync(MapMessage payload, IActorRef sender)
    {
        switch (payload.ContentCase)
        {
            case MapMessage.ContentOneofCase.Get:
                var found = (await _store.GetAsync(payload.Get.Key).ConfigureAwait(false)).Latest;
                var value = new MapAnswer { Value = Bytes.Wrap(found.Value), Version = found.Version };
                return new Answer(sender, new MapMessage { Answer = value }, []);
            case MapMessage.ContentOneofCase.Run:
                var (write, result) = (payload.Run.Writes[0], new MapResult { IsWritten = true });
                var written = await _store.UpdateAsync(write.Key, before =>
                {
                    result.Removed = write.IsRemoval && before.Latest.Version > 0 ? 1 : 0;
                    return before.Write(write.Value, _index, DateTimeOffset.UtcNow, write.IsRemoval);
                }).ConfigureAwait(false);
                result.Version = written.Version;
                return new Answer(sender, new MapMessage { Result = result }, [written.Entry], IsToBeSent: true);
            case MapMessage.ContentOneofCase.Merge:
                var changed = new List<MergedEntry>();
                foreach (var entry in payload.Merge.Entries)
                {
                    // Stored even if it changes nothing here: what gossip has brought is only in memory.
                    var merged = await _store.UpdateAsync(entry.Key, before => before.Merge(new MergedValue(entry)))
                        .ConfigureAwait(false);
                    changed.Add(merged.Entry);
                }

                return new Answer(sender, new MapMessage { Merged = new Merged() }, changed);
            case MapMessage.ContentOneofCase.ListDiscarded:
                var discarded = await _resending.ListDiscardedAsync(_places.Nodes).ConfigureAwait(false);
                return new Answer(sender, new MapMessage { Discarded = DiscardedPages.Next(discarded, payload.ListDiscarded) }, []);
            default:
                return new Answer(sender, null, []);
        }
    }

    /// <summary>Answers when what was changed is durable.</summary>
    private void Store(Answer answer)
    {
        _events += answer.Changed.Count;
        Persist(answer.Changed);
        _writes.Run(() => Tell(answer));
        if (_events < Math.Max(CheckpointInterval, _entries))
            return;
        _events = 0;
        _ = CollectAsync(LastSequenceNr).PipeTo(Self);
    }

    private void Tell(Answer answer)
    {
        if (answer.Payload is { } payload)
            answer.Client.Tell(payload, Self);
        if (!answer.IsToBeSent)
            return;
        foreach (var node in Others)
            _ = _resending.SendAsync(node, answer.Changed);
    }

    /// <summary>Collects everything. It includes what the events so far say: an entry changes before its event is stored.</summary>
    private async Task<Checkpoint> CollectAsync(long upTo)
    {
        var entries = new List<MergedEntry>();
        await foreach (var value in _store.ReadAllAsync().ConfigureAwait(false))
            entries.Add(value.Entry);
        return new Checkpoint(upTo, entries);
    }

    private void Store(Checkpoint checkpoint)
    {
        _entries = checkpoint.Entries.Count;
        foreach (var some in checkpoint.Entries.Chunk(EntriesAtOnce))
            Persist(some);
        _writes.Run(() => DeleteMessages(checkpoint.UpTo));
    }

    private void Persist(IReadOnlyCollection<MergedEntry> entries)
    {
        for (var i = 0; i < entries.Count; i++)
            _writes.Begin();
        if (entries.Count > 0)
            PersistAllAsync(entries.Select(e => new MapEvent { Merged = e }), _ => _writes.Written());
    }

    private void Resend(Address address)
    {
        if (Others.FirstOrDefault(n => _places.Find(n)?.Path.Address == address) is { } node)
            _ = _resending.SendAllAsync(node);
    }

    private sealed record Loaded : INoSerializationVerificationNeeded;

    private sealed record Answer(IActorRef Client, MapMessage? Payload, IReadOnlyList<MergedEntry> Changed, bool IsToBeSent = false)
        : INoSerializationVerificationNeeded;

    private sealed record Checkpoint(long UpTo, IReadOnlyList<MergedEntry> Entries) : INoSerializationVerificationNeeded;
}
