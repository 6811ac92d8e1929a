using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Together;

/// <summary>
/// A participant that holds locks votes yes only when it has them, and releases none of them before it knows the decision. It may lose them
/// if its session ends or an operator revokes them.
/// </summary>
internal sealed class LocksAreHeld(Watch watch, LockingParticipants participants) : LogChecker(watch)
{
    public const string Rule = "locked";

    public override string Id => Rule;

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is Prepared { Transaction.Id: var id } && Of(role) is { } participant && IsInDoubt(participant, id)
            && !participant.Owners.ContainsKey(id))
            throw Broken($"{role.Name} has voted yes in {id}, and has not got the locks");
    }

    public override void Chosen(LockStep step)
    {
        foreach (var released in step.Events.Where(e => e.Kind == LockEventKind.Released))
        {
            foreach (var participant in participants.All.Where(p => p.Log == Cluster))
            {
                foreach (var (id, _) in participant.Owners.Where(o => o.Value == released.Owner && IsInDoubt(participant, o.Key)))
                    throw Broken($"{participant.Role.Name} releases {released.Name} in {id}, which is not decided");
            }
        }
    }

    private LockingParticipant? Of(RoleHost role) => participants.All.FirstOrDefault(p => p.Role == role && p.Log == Cluster);

    /// <summary>Whether this incarnation has voted yes and knows no decision.</summary>
    private static bool IsInDoubt(LockingParticipant participant, TransactionId id) =>
        participant.Role.Core is ParticipantRole core && core.Find(id) is { IsInDoubt: true, HasRecovered: false };
}
