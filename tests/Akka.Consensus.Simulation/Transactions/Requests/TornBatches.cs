using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// Lets a batch with stacked votes reach only the acceptor on its own node, and stops its coordinator for seconds. Other nodes then finish
/// its transactions with different majorities, which random faults hardly ever arrange.
/// </summary>
internal sealed class TornBatches(Shop shop) : Observer
{
    private World World => shop.Bank.World;

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        // Otherwise the leader would rarely wait for the one acceptor that has the stacked votes.
        if (message is NeedPredecessor && !World.Faults.IsOver && shop.Random.Percent(50))
        {
            foreach (var other in shop.Bank.Plan.NodeIds.Where(node => node != from.Address.Node && node != to.Node).Take(1))
                World.Conditions.Cut(shop.Bank.Acceptor(other).Node.Number, shop.Bank.Group.Role(to).Node.Number, Schedule.Second);
        }

        if (message is not StoreBatch { Batch.Prepared: var votes } || to.Node != from.Address.Node || !shop.Plan.IsHot
            || World.Faults.IsOver || !votes.Any(each => each.After.Count > 0) || !shop.Random.Percent(50))
            return;
        World.Faults.Note(Fault.RoleCrash, from.Name, "crashes while it sends a batch");
        foreach (var node in World.Nodes.Where(node => node != from.Node))
            World.Conditions.Cut(from.Node.Number, node.Number, 1);
        Stop(from);
        // A participant in doubt would propose the predecessor's vote to all acceptors.
        Stop(shop.Bank.Participant(shop.Random.Pick(votes.First(each => each.After.Count > 0).Transaction.Participants)));
    }

    private void Stop(RoleHost role) => World.Schedule.After(0, () =>
    {
        if (role.Core is null)
            return;
        role.Crash();
        role.Supervisor.StartAfter(shop.Random.Between(2 * Schedule.Second, 4 * Schedule.Second));
    });
}
