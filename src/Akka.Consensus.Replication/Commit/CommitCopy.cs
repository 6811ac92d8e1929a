using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.State;
using Akka.Consensus.Replication.Wire;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Replication.Commit;

/// <summary>
/// A copy of a map that transactions over all copies change. While a transaction is undecided, its keys are held, and not read. So whatever
/// one copy answers is the latest value.
/// </summary>
/// <remarks>
/// An empty copy may have lost its disk. It neither answers nor votes until all others have said that they are empty too.
/// </remarks>
internal sealed class CommitCopy : TransactionalActor<MapState>
{
    private readonly CopyPlaces _places;
    private readonly string _self;
    private readonly TimeSpan _retryInterval;
    private readonly HashSet<string> _mayHaveData;

    public CommitCopy(string map, string self, CopyPlaces places, TimeSpan retryInterval)
        : base(MapState.Empty)
    {
        (_places, _self, _retryInterval) = (places, self, retryInterval);
        _mayHaveData = [.. places.Nodes.Remove(self)];
        PersistenceId = $"consensus-map-{map}-{self}-commit";
        JournalPluginId = MapJournal.PluginId;
    }

    public override string PersistenceId { get; }

    private bool IsWhole => State.Position > 0 || _mayHaveData.Count == 0;

    protected override void Recovered(IReadOnlySet<TransactionId> known) => AskOthers();

    protected override IEnumerable<string> KeysOf(object operation)
    {
        var command = (MapCommand)operation;
        return command.Reads.Select(r => r.Key).Concat(command.Writes.Select(w => w.Key)).Distinct(StringComparer.Ordinal);
    }

    protected override Vote Check(MapState state, object operation, out string? reason)
    {
        var command = (MapCommand)operation;
        MapLimits.Check(command);
        reason = !IsWhole ? $"the copy of {_self} is empty, and others may not be: it may have lost its disk"
            : command.Copies != _places.Nodes.Length ? $"the writer knows {command.Copies} of the {_places.Nodes.Length} copies"
            : state.FindConflict(command) is { } conflict ? $"'{conflict.Conflict}' has the version {conflict.Version}"
            : null;
        return reason is not null ? Vote.No : command.Writes.Count == 0 ? Vote.ReadOnly : Vote.Yes;
    }

    protected override MapState Apply(MapState state, object operation) =>
        state.Apply(((MapCommand)operation).Writes, ((MapCommand)operation).Version);

    protected override void OnMessage(object message)
    {
        switch (message)
        {
            case AskAgain:
                AskOthers();
                break;
            case MapMessage payload when !_places.IsFrom(payload, Sender):
                break;
            case MapMessage { Status: not null }:
                Sender.Tell(new MapMessage { From = _self, Copy = new CopyStatus { Position = State.Position } });
                break;
            case MapMessage { Copy.Position: 0 } empty:
                _mayHaveData.Remove(empty.From);
                break;
            case MapMessage { Get: { } get }:
                Sender.Tell(!IsWhole ? Refuse(Refusal.Types.Reason.Empty)
                    : get.IsLatest && HolderOf(get.Key) is not null ? Refuse(Refusal.Types.Reason.Held)
                    : new MapMessage { Answer = State.Find(get.Key) });
                break;
        }
    }

    private static MapMessage Refuse(Refusal.Types.Reason reason) => new() { Refusal = new Refusal { Reason = reason } };

    private void AskOthers()
    {
        if (IsWhole)
            return;
        foreach (var node in _mayHaveData)
            _places.Find(node)?.Tell(new MapMessage { From = _self, Status = new StatusRequest() }, Self);
        Timers.StartSingleTimer(nameof(AskAgain), new AskAgain(), _retryInterval);
    }

    private sealed record AskAgain;
}
