using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Uses its participant as <c>TransactionalActor</c> does: one journal, held keys, and a vote in the same step.</summary>
internal sealed class Entity(RoleHost host, Prng random, int interference) : Resource(host, random)
{
    private readonly List<Participant> _undecided = [];

    /// <summary>The state includes decisions that are not yet durable.</summary>
    public override void Stepped(RoleHost role)
    {
        if (role != Host)
            return;
        foreach (var branch in _undecided.Where(b => b.Decision == Decision.Commit))
            Write(branch.Transaction.Id, Access.Of(branch.Operation));
        _undecided.RemoveAll(b => b.Decision is not null);
    }

    protected override void Recover(ParticipantRole core)
    {
        Writes.Clear();
        _undecided.Clear();
        var operations = new Dictionary<TransactionId, Operation>();
        foreach (var stored in Host.Disk.Durable)
        {
            if (stored is Prepared prepared)
                operations[prepared.Transaction.Id] = prepared.Operation;
            else if (stored is BranchDecided { Decision: Decision.Commit, Id: var id })
                Write(id, Access.Of(operations[id]));
        }

        foreach (var branch in core.Branches.Where(b => b.IsInDoubt))
            Hold(core, branch, Access.Of(branch.Operation));
    }

    protected override void Prepare(TransactionId id, Access access) => Host.Call<ParticipantRole>((core, now, effects) =>
    {
        if (!core.TryAcquire(now, id, access.Keys, isWrite: false, effects))
            World.Probes.Hit(RequestProbe.KeyWasHeld);
        else if (Random.Percent(access.Refusals))
            core.Answer(now, id, Vote.No, $"{id} is refused", effects);
        else if (access.IsWrite && !core.TryAcquire(now, id, access.Keys, isWrite: true, effects))
            World.Probes.Hit(RequestProbe.WriterMetReaders);
        else if (access.IsWrite && _undecided.Exists(b => !b.IsReadOnly) && Random.Percent(interference))
            core.AwaitOthers(now, id, "it interferes with an operation on other keys", effects);
        else
            Accept(core, now, core.Find(id)!, access, effects);
    });

    protected override void Finish(TransactionId id, Decision decision) => ((ParticipantRole)Host.Core!).Keys.Release(id);

    private void Accept(ParticipantRole core, TimeSpan now, Participant branch, Access access, Effects effects)
    {
        var id = branch.Transaction.Id;
        foreach (var older in core.Queue.Claims.Where(c => c.Branch.Request!.Timestamp < (branch.Request?.Timestamp ?? long.MaxValue)))
        {
            if ((older.IsWrite || access.IsWrite) && older.Keys.Any(access.Keys.Contains))
                World.Violate(RequestOracles.OldestFirst, $"{id} passes the older {older.Branch.Transaction.Id} at {Host.Name}");
        }

        Hold(core, branch, access);
        core.Answer(now, id, access.IsWrite ? Vote.Yes : Vote.ReadOnly, reason: null, effects, holdsReads: true, Read(id, access));
    }

    private void Hold(ParticipantRole core, Participant branch, Access access)
    {
        core.Keys.Hold(branch.Transaction.Id, access.Keys, isShared: !access.IsWrite);
        _undecided.Add(branch);
    }
}
