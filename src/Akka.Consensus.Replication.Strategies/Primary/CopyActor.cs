using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Replication.Primary;

/// <summary>Runs a <see cref="CopyRole"/>: stores its events, and carries its messages.</summary>
internal sealed class CopyActor : UntypedPersistentActor, ICopyShell, IWithTimers
{
    // After so many stored values, and as many as the map has keys, the journal gets the whole copy, and loses what is older.
    private const int CheckpointInterval = 10_000;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly WriteOrder<Action> _writes = new(action => action());
    private readonly CopyPlaces _places;
    private readonly CopyRole _role;
    private readonly TimeSpan _tick;
    private readonly string _map;
    private int _values;
    private bool _isCheckpointUnderWay;

    public CopyActor(string map, string self, CopyPlaces places, TimeSpan? backupInterval, TimeSpan retryInterval)
    {
        (_map, _places, _tick) = (map, places, retryInterval / 2);
        _role = new CopyRole(self, places.Nodes, backupInterval, retryInterval, this) { LastQuestion = Random.Shared.NextInt64(1L << 60) };
        PersistenceId = $"consensus-map-{map}-{self}";
        JournalPluginId = MapJournal.PluginId;
    }

    public override string PersistenceId { get; }

    public ITimerScheduler Timers { get; set; } = null!;

    public void Store(MapEvent stored, Action durable)
    {
        _values += ValuesIn(stored);
        _writes.Begin();
        _writes.Run(durable);
        PersistAsync(stored, _ => _writes.Written());
    }

    public void WhenDurable(Action then) => _writes.Run(then);

    public void Send(string node, MapMessage payload) => _places.Send(node, payload, Self);

    public void Warn(string text) => _log.Warning("Map {0}: {1}", _map, text);

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case MapEvent stored:
                _values += ValuesIn(stored);
                _role.Recover(stored);
                break;
            case RecoveryCompleted:
                Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, TimeSpan.Zero, _tick);
                break;
        }
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case Tick:
                _role.Tick(Clock.Now);
                break;
            case MapMessage payload when !_places.Accepts(payload, Sender):
                _log.Warning(
                    "The map {0} refused a message on behalf of {1} from {2}. It has the wrong sender, or is for another copy.", _map,
                    payload.From.Length == 0 ? "a member" : payload.From, Sender.Path.Address);
                break;
            case MapMessage { From: "" } payload:
                Answer(payload, Sender);
                break;
            case MapMessage payload:
                _role.Receive(Clock.Now, payload);
                break;
            case DeleteMessagesSuccess:
                break;
            case DeleteMessagesFailure failure:
                _log.Warning("The map {0} could not delete old events, and will retry: {1}", _map, failure.Cause.Message);
                break;
        }

        _role.Ship(Clock.Now);
        if (!_isCheckpointUnderWay && _role.Data.IsFormed && _values >= Math.Max(CheckpointInterval, _role.Data.Map.Values.Count))
            Checkpoint();
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        // By default this is only logged, and the actor would continue although an event is missing.
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    private static int ValuesIn(MapEvent stored) => Math.Max(1, stored.Piece?.Entries.Count ?? stored.Written?.Writes.Count ?? 0);

    private void Answer(MapMessage payload, IActorRef client)
    {
        void Reply(MapMessage answer)
        {
            client.Tell(answer, Self);
            _role.Ship(Clock.Now);
        }

        switch (payload.ContentCase)
        {
            case MapMessage.ContentOneofCase.Run:
                _role.Run(payload.Run, Reply);
                break;
            case MapMessage.ContentOneofCase.Get:
                client.Tell(_role.Get(payload.Get), Self);
                break;
            case MapMessage.ContentOneofCase.Promote:
                _role.Promote(Reply);
                break;
            case MapMessage.ContentOneofCase.Status:
                client.Tell(new MapMessage { Copy = new CopyStatus { Serves = _role.Serves, Position = _role.Data.Map.Position } }, Self);
                break;
            case MapMessage.ContentOneofCase.ListDiscarded:
                client.Tell(new MapMessage { Discarded = DiscardedPages.Next(_role.Data.Discarded.Values, payload.ListDiscarded) }, Self);
                break;
        }
    }

    private void Checkpoint()
    {
        var first = 0L;
        _isCheckpointUnderWay = true;
        _role.Checkpoint(() => first = LastSequenceNr, () =>
        {
            _isCheckpointUnderWay = false;
            DeleteMessages(first - 1);
        });
        _values = 0; // the checkpoint's own values must not make the next one due
    }
}
