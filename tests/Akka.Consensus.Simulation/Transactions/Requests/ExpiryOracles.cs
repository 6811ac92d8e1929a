using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Checks that entities drop what has expired, and that this is safe. Repeats some messages to them after the retention.</summary>
internal sealed class ExpiryOracles(Shop shop) : Observer
{
    public const string NeverApplied = "T8";
    public const string Shrinks = "T9: once its ids and outcomes have expired, an entity's size does not depend on its history";

    private readonly HashSet<RoleHost> _entities = [.. shop.Resources.OfType<Entity>().Select(entity => entity.Host)];

    private World World => shop.Bank.World;

    private CommitSettings Settings => shop.Bank.Plan.Settings;

    private long Retention => (long)Settings.OutcomeRetention.TotalMicroseconds;

    private bool DoIdsExpire => Settings.IdRetention < new CommitSettings().IdRetention;

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Unknown unknown && _entities.Contains(from) && IsNewAfterReplay(from, unknown.Transaction))
            World.Violate(NeverApplied, $"{from.Name} calls {unknown.Transaction.Id} unknown, but would take it for new after a replay");
        if (shop.Bank.Plan.HasExpiry && message is Prepare or Decide or NeedDecision
            && _entities.FirstOrDefault(host => host.Address == to) is { } entity && !World.Faults.IsOver && shop.Random.Percent(5))
        {
            var delay = Retention + shop.Random.Between(1, 3 * Schedule.Second);
            World.Schedule.After(delay, () => entity.Node.Run(() => entity.Receive(from.Address, message)));
        }
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is Refused { Reason: Expiry.SealReason })
            World.Probes.Hit(RequestProbe.LateMessageWasSealed);
        if (change is not Prepared { Transaction: var transaction } || !_entities.Contains(role))
            return;
        var fact = shop.Bank.Facts.Of(transaction);
        if (fact.Decided.ContainsKey(role.Address.Name) || fact.Refused.Contains(role.Address.Name))
            World.Violate(NeverApplied, $"{role.Name} votes yes on {transaction.Id}, which it has ended before");
    }

    /// <summary>The entities must shrink without any further message, and a restart must not bring their history back.</summary>
    public void AwaitSmallEntities()
    {
        if (!shop.Bank.Plan.HasExpiry)
            return;
        Await();
        foreach (var entity in _entities.Where(host => host.Disk.IsIdle))
        {
            entity.Crash();
            entity.Supervisor.StartAfter(1);
        }

        Await();
    }

    private void Await()
    {
        World.Liveness.Demand(Shrinks, 20 * Schedule.Second, () => !Excess().Any(), missing: () => string.Join("; ", Excess()));
        World.RunUntilLive();
    }

    private IEnumerable<string> Excess()
    {
        foreach (var entity in _entities)
        {
            if (entity.Participant?.CreateCheckpoint() is not { } kept)
            {
                yield return $"{entity.Name} is down";
                continue;
            }

            if (kept.Ended.Count > Settings.MinOutcomes)
                yield return $"{entity.Name} keeps {kept.Ended.Count} outcomes";
            var bytes = kept.Receipts.Sum(receipt => receipt.Size);
            if (DoIdsExpire && (bytes > 2 * Settings.MinReceiptBytes || kept.Barriers.Count > 0))
                yield return $"{entity.Name} keeps {bytes} bytes of receipts, and {kept.Barriers.Count} barriers";

            // Each of the two kinds may exceed the limit by a part of a block.
            var oldIds = kept.OldIds.Concat(kept.OldGeneratedIds).Sum(block => block.Length);
            if (DoIdsExpire && oldIds > (Settings.OldIdRetention < new CommitSettings().OldIdRetention ? 0 : Settings.MaxOldIds + 2))
                yield return $"{entity.Name} keeps {oldIds} old ids";
        }
    }

    /// <summary>Replays the journal without a start, so that nothing expires, as in release 0.6.</summary>
    private bool IsNewAfterReplay(RoleHost entity, Transaction transaction)
    {
        var (replayed, effects) = (new ParticipantRole(entity.Address.Name, Settings, isOneJournal: true), new Effects());
        var events = entity.Disk.Durable.ToList();
        foreach (var stored in events.Skip(events.FindLastIndex(each => each is ParticipantCheckpoint)))
            replayed.Recover(stored);
        var coordinator = new RoleAddress(Role.Coordinator, transaction.Coordinator.Value);
        replayed.Receive(TimeSpan.Zero, coordinator, new Prepare(transaction, Operation.None), effects);
        return effects.Items.Any(effect => effect.Outcome is PrepareBranch);
    }
}
