using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// A resource like PostgreSQL. It is durable by itself, and grants its row locks in the order of arrival. Its participant cannot see who
/// waits for whom.
/// </summary>
internal sealed class Database(RoleHost host, Prng random, long workMax) : Resource(host, random)
{
    private readonly OrderedDictionary<TransactionId, Access> _sessions = [];
    private readonly HashSet<TransactionId> _granted = [];
    private WriteHistory _rows = new([]);

    public override IReadOnlyList<(string Key, TransactionId Writer)> Writes => _rows.Items;

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (role == Host && outcome is PrepareBranch prepare)
            Prepare(prepare.Transaction.Id, Access.Of(prepare.Operation));
        base.OnOutcome(role, outcome);
    }

    protected override void Recover(ParticipantRole core)
    {
        Host.Disk.Fence(); // the actor stores an event before it rolls anything back
        foreach (var id in _sessions.Keys.Where(id => core.Find(id) is null).ToList())
            Close(id);
    }

    private void Prepare(TransactionId id, Access access) => Later((core, _, _) =>
    {
        if (core.Find(id) is not { State: BranchState.Voting })
            return;
        _sessions.Add(id, access);
        Grant();
        if (!_granted.Contains(id))
            World.Probes.Hit(RequestProbe.WaitedInADatabase);
    });

    protected override void Finish(TransactionId id, Decision decision) => Later((core, _, effects) =>
    {
        if (decision == Decision.Commit && _sessions.TryGetValue(id, out var access))
            _rows = _rows.Write(id, access);
        Close(id);
        Grant();
        core.Finish(id, effects);
    });

    private void Grant()
    {
        foreach (var (position, (id, access)) in _sessions.Index())
        {
            if (!_sessions.Values.Take(position).Any(access.Overlaps) && _granted.Add(id))
                Later((core, now, effects) => Answer(core, now, id, access, effects));
        }
    }

    private void Answer(ParticipantRole core, TimeSpan now, TransactionId id, Access access, Effects effects)
    {
        if (!Random.Percent(access.Refusals))
        {
            core.Answer(now, id, Vote.Yes, reason: null, effects, result: _rows.Read(id, access));
            return;
        }

        var cause = Random.Pick([AbortCause.Refused, AbortCause.Precondition, AbortCause.Failed, AbortCause.Conflict]);
        core.Reject(now, id, cause, $"{id} is rolled back", effects, RequestOracles.RefusalBy(Host.Address.Name));
        Close(id);
        Grant();
    }

    private void Close(TransactionId id)
    {
        _sessions.Remove(id);
        _granted.Remove(id);
    }

    private void Later(Action<ParticipantRole, TimeSpan, Effects> call)
    {
        var incarnation = Host.Incarnation;
        World.Schedule.After(Random.Between(0, workMax), () => Host.Node.Run(() =>
        {
            if (Host.Incarnation == incarnation)
                Host.Call(call);
        }));
    }
}
