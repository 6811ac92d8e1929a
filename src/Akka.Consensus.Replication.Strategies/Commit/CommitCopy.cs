using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.State;
using Akka.Consensus.Replication.Wire;
using Akka.Consensus.Transactions;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Replication.Commit;

/// <summary>
/// A copy of a map that transactions over all copies change. While a transaction is undecided, its keys are held, and not read. So whatever
/// one copy answers is the latest value.
/// </summary>
/// <remarks>
/// An empty copy may have lost its disk. It neither answers nor votes yes until all others have said that they are empty too. A copy
/// whose snapshot has outlived its journal lacks the writes since then: it takes part in nothing.
/// </remarks>
internal sealed class CommitCopy : TransactionalActor<MapState>
{
    private static readonly TimeSpan JournalTimeout = TimeSpan.FromMinutes(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CopyPlaces _places;
    private readonly string _self;
    private readonly TimeSpan _retryInterval;
    private readonly HashSet<string> _mayHaveData;

    // Null until the journal has answered.
    private bool? _hasJournal;

    public CommitCopy(string map, string self, CopyPlaces places, TimeSpan retryInterval)
        : base(MapState.Empty)
    {
        (_places, _self, _retryInterval) = (places, self, retryInterval);
        _mayHaveData = [.. places.Nodes.Remove(self)];
        PersistenceId = $"consensus-map-{map}-{self}-commit";
        JournalPluginId = MapJournal.PluginId;
    }

    public override string PersistenceId { get; }

    protected override bool MayChangeStateInPlace => false;

    private protected override bool MayOperationsInterfere => false;

    private MapState Map => ReadState(static state => state);

    private bool IsWhole => Map.Position > 0 || _mayHaveData.Count == 0;

    // A write that is undecided here, or not yet applied, may be acknowledged already.
    private bool IsEmpty => Map.Position == 0 && !Role.Branches.Any(b => b.IsInDoubt) && !Unfinished.Any();

    protected override void Recovered(IReadOnlySet<TransactionId> known)
    {
        var (journal, id, recovered) = (Journal, PersistenceId, LastSequenceNr);
        if (recovered == 0)
        {
            Begin(hasJournal: true);
            return;
        }

        // Akka recovers from a snapshot even if the journal ends before it. A replay of no events tells where the journal ends.
        InBackground(() => journal.Ask<RecoverySuccess>(to => new ReplayMessages(1, 0, 0, id, to), JournalTimeout, CancellationToken.None),
            end => Begin(hasJournal: end.HighestSequenceNr >= recovered));
    }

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
            : command.Writes.FirstOrDefault(w => state.Find(w.Key).RemovedAt >= command.Version) is { } late
                ? $"'{late.Key}' was removed at a version that the writer does not know"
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
            case MapMessage payload when !_places.Accepts(payload, Sender):
                break;
            case MapMessage { Status: not null } question when _hasJournal == true && IsEmpty:
                Sender.Tell(_places.For(question.From, new MapMessage { From = _self, Copy = new CopyStatus() }));
                break;
            case MapMessage { Copy.Position: 0 } empty:
                _mayHaveData.Remove(empty.From);
                break;
            case MapMessage { Get: { } get }:
                Sender.Tell(_hasJournal is null ? Refuse(Refusal.Types.Reason.NotServing)
                    : _hasJournal == false || !IsWhole ? Refuse(Refusal.Types.Reason.Empty)
                    : get.IsLatest && HolderOf(get.Key) is not null ? Refuse(Refusal.Types.Reason.Held)
                    : new MapMessage { Answer = Map.Find(get.Key) });
                break;
        }
    }

    /// <summary>
    /// An empty copy may have voted yes before it lost its disk, so it must not tell others that it never voted. It may still vote no to a
    /// coordinator, which counts one vote of each participant. The acceptors of Paxos Commit could each count another one.
    /// </summary>
    private protected override bool Ignores(IMessage message) => base.Ignores(message) || _hasJournal != true
        || (!IsWhole && MayContradictLostVote(message));

    // A blocked transaction must not block the reads of other keys, or those that accept an old value.
    private protected override bool AwaitsVotes(object message) => false;

    private bool MayContradictLostVote(IMessage message) => message switch
    {
        Prepare { Transaction.Protocol: not CommitProtocol.PaxosCommit } => false,
        ITransactionMessage about => !about.Transaction.Equals(Role.Find(about.Transaction.Id)?.Transaction),
        _ => false,
    };

    private static MapMessage Refuse(Refusal.Types.Reason reason) => new() { Refusal = new Refusal { Reason = reason } };

    private void Begin(bool hasJournal)
    {
        _hasJournal = hasJournal;
        if (hasJournal)
            AskOthers();
        else
            _log.Error("{0} has a snapshot, but its journal was lost or rolled back. This copy serves no requests.", PersistenceId);
    }

    private void AskOthers()
    {
        if (IsWhole)
            return;
        foreach (var node in _mayHaveData)
            _places.Send(node, new MapMessage { From = _self, Status = new StatusRequest() }, Self);
        Timers.StartSingleTimer(nameof(AskAgain), new AskAgain(), _retryInterval);
    }

    private sealed record AskAgain;
}
