using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Together;

/// <summary>
/// A participant that holds locks of a log for its transactions. It is driven as in the actor shell: by a client in its own process.
/// </summary>
/// <param name="log">The log.</param>
/// <param name="create">Creates the core for each incarnation.</param>
/// <param name="random">Its random numbers.</param>
internal sealed class LockingParticipant(LogCluster log, Func<TransactionLocks> create, Prng random)
{
    private const long LongestWay = 5 * Schedule.Millisecond;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly Dictionary<TransactionId, long> _operations = [];
    private readonly Dictionary<long, TransactionId> _transactions = [];
    private readonly Dictionary<TransactionId, RequestId> _owners = [];
    private readonly HashSet<long> _releasing = [];
    private readonly HashSet<string> _clients = [];
    private TransactionLocks _core = create();
    private ClientProcess? _client;
    private long _last;
    private long _toldAt;

    /// <summary>The participant.</summary>
    public required RoleHost Role { get; init; }

    public LogCluster Log => log;

    /// <summary>The transactions for which this incarnation was granted locks, each with the owning request.</summary>
    public IReadOnlyDictionary<TransactionId, RequestId> Owners => _owners;

    /// <summary>Whether it has locks for a transaction, as far as its client knows.</summary>
    public bool Holds(TransactionId id) => _operations.TryGetValue(id, out var operation) && IsHeld(operation);

    /// <summary>Whether a session belongs to a client of any of its incarnations.</summary>
    public bool IsOwn(SessionId session) => _clients.Contains(log.Watch.Locks.Sessions.ClientOf(session));

    /// <summary>The operation that holds some locks.</summary>
    public static Operation Hold(IEnumerable<string> names) => new(1, "hold", Value.Of(string.Join(' ', names)));

    /// <summary>Handles an outcome that the participant reports to its application.</summary>
    public void Told(IOutcome outcome)
    {
        if (outcome is PrepareBranch prepare)
            Execute(effects => _core.Prepare(prepare.Transaction.Id, effects), prepare.Operation);
        else if (outcome is FinishBranch finish)
            Execute(effects => _core.Finish(finish.Transaction.Id, effects));
    }

    /// <summary>Ends this incarnation of the participant. If its process keeps running, its locks are released.</summary>
    public void End()
    {
        if (Role.Node.IsUp)
        {
            foreach (var operation in _operations.Values)
                AtClient(client => GiveUp(client, operation));
        }

        _core = create();
        _operations.Clear();
        _transactions.Clear();
        _owners.Clear();
        _releasing.Clear();
    }

    private static void GiveUp(ClientProcess client, long operation)
    {
        if (client.Holds.Any(h => h.Operation == operation))
            client.Release(operation);
        else
            client.Cancel(operation);
    }

    private void Execute(Action<Effects> call, Operation? wanted = null)
    {
        var effects = new Effects();
        call(effects);
        foreach (var due in effects.Items.Select(e => (LocksDue)e.Outcome!))
            Do(due, wanted);
    }

    private void Do(LocksDue due, Operation? wanted)
    {
        switch (due.Task)
        {
            case LocksTask.Acquire:
                Acquire(due.Id, wanted!.Content.ToString().Split(' '));
                break;
            case LocksTask.Cancel:
                log.World.Probes.Hit(TogetherProbe.AbortedWhileLocksWereAcquired);
                var open = _operations[due.Id];
                AtClient(client => client.Cancel(open));
                break;
            case LocksTask.Release:
                Release(due.Id, _operations[due.Id]);
                break;
            case LocksTask.VoteYes or LocksTask.VoteNo:
                var vote = due.Task == LocksTask.VoteYes ? Vote.Yes : Vote.No;
                Role.Call<ParticipantRole>((core, now, effects) => core.Answer(now, due.Id, vote, due.Reason, effects));
                break;
            case LocksTask.Finish:
                Role.Call<ParticipantRole>((core, _, effects) => core.Finish(due.Id, effects));
                break;
        }
    }

    private void Acquire(TransactionId id, string[] names)
    {
        var operation = ++_last;
        _operations[id] = operation;
        _transactions[operation] = id;
        var request = new Acquire(names[0], Waits: false) { Others = [.. names.Skip(1).Select(n => new LockDemand(n))] };
        AtClient(client => client.Acquire(operation, request, Patience));
    }

    private void Release(TransactionId id, long operation)
    {
        if (IsHeld(operation))
        {
            _releasing.Add(operation);
            AtClient(client => GiveUp(client, operation));
        }
        else
        {
            Execute(effects => _core.Released(id, effects));
        }
    }

    private bool IsHeld(long operation) => _client is { } client && client.Holds.Any(h => h.Operation == operation && client.Believes(h));

    private Branch? Find(TransactionId id) => (Role.Core as ParticipantRole)?.Find(id);

    private void AtClient(Action<ClientProcess> call)
    {
        if (_client is not { IsUp: true })
        {
            _client = log.AddClient();
            _client.OnTold = OnTold;
            _clients.Add(_client.Id.Value);
            Role.Node.EmbeddedClients.Add(_client);
        }

        var client = _client;
        client.Run(() => call(client));
    }

    /// <summary>Handles an outcome of the client. The participant receives it in a separate turn, unless it has stopped by then.</summary>
    private void OnTold(IOutcome outcome)
    {
        if (outcome is Acquired acquired && _transactions.TryGetValue(acquired.Operation, out var id))
            _owners[id] = new RequestId(acquired.Session, acquired.Sequence);
        if (outcome is Lost lost && _transactions.TryGetValue(lost.Operation, out var loser) && Find(loser) is { IsInDoubt: true })
            log.World.Probes.Hit(TogetherProbe.LocksWereLostInDoubt);
        var (schedule, incarnation) = (log.World.Schedule, Role.Incarnation);
        _toldAt = Math.Max(schedule.Now + random.Between(1, LongestWay), _toldAt + 1);
        schedule.At(_toldAt, () => Role.Node.Run(() =>
        {
            if (Role.Incarnation == incarnation)
                Hear(outcome);
        }));
    }

    private void Hear(IOutcome outcome)
    {
        switch (outcome)
        {
            case Acquired { Operation: var operation } when _transactions.TryGetValue(operation, out var id):
                if (Find(id) is not { State: BranchState.Voting })
                    log.World.Probes.Hit(TogetherProbe.LocksCameAfterTheAbort);
                Execute(effects => _core.Acquired(id, IsHeld(operation), effects));
                break;
            case NotAcquired { Operation: var operation } refusal when _transactions.TryGetValue(operation, out var id):
                if (refusal.Reason == AcquireFailure.Denied)
                    log.World.Probes.Hit(TogetherProbe.LocksWereRefused);
                Execute(effects => _core.Refused(id, refusal.Reason.ToString(), effects));
                break;
            case ReleaseConfirmed { Operation: var operation } when _releasing.Remove(operation):
                Execute(effects => _core.Released(_transactions[operation], effects));
                break;
            case Lost { Operation: var operation } when _releasing.Remove(operation):
                Execute(effects => _core.Released(_transactions[operation], effects));
                break;
        }
    }
}
