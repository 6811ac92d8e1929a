using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Transactions;

namespace Akka.Consensus.Simulation.Together;

/// <summary>
/// The participants that hold locks for a bank's transactions. Each starts and stops with the participant role that it belongs to.
/// </summary>
internal sealed class LockingParticipants : Observer
{
    /// <summary>The liveness requirement after the faults.</summary>
    public const string Released = "no lock of an ended transaction is held within 20 s";

    private const long ReleasedWithin = 20 * Schedule.Second;

    private readonly Bank _bank;
    private readonly List<LockingParticipant> _all = [];

    public LockingParticipants(Bank bank)
    {
        _bank = bank;
        bank.Group.Observers.AddFacts(this);
    }

    public IReadOnlyList<LockingParticipant> All => _all;

    /// <summary>Adds a participant.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="node">The node that it runs on.</param>
    /// <param name="log">The log whose locks it holds.</param>
    /// <param name="create">Creates its core for each incarnation.</param>
    /// <param name="random">Its random numbers.</param>
    public void Add(string name, Node node, LogCluster log, Func<TransactionLocks> create, Prng random)
    {
        LockingParticipant? participant = null;
        var role = _bank.Group.Add(node, new RoleAddress(Role.Participant, name),
            () => new ParticipantRole(name, _bank.Plan.Settings, isOneJournal: false), outcome => participant!.Told(outcome));
        participant = new LockingParticipant(log, create, random) { Role = role };
        _all.Add(participant);
    }

    public override void Dying(RoleHost role) => _all.Find(p => p.Role == role)?.End();

    /// <summary>Requires the participants on healthy nodes to finish their transactions and release their locks.</summary>
    public void Demand(IReadOnlyList<Node> healthy)
    {
        var all = _all.Where(p => healthy.Contains(p.Role.Node)).ToList();
        _bank.World.Liveness.Demand(Released, ReleasedWithin, () => !all.SelectMany(Remains).Any(),
            missing: () => string.Join("; ", all.SelectMany(Remains).Take(5)));
    }

    private static IEnumerable<string> Remains(LockingParticipant participant)
    {
        if (participant.Role.Core is not ParticipantRole core)
            return [$"{participant.Role.Name} is down"];
        var watch = participant.Log.Watch;
        return core.Branches.Where(b => b.State != BranchState.Done)
            .Select(b => $"{participant.Role.Name} is {b.State} in {b.Transaction.Id}")
            .Concat(watch.Locks.At(watch.Chosen.Last).Where(l => l.Value.Holders.Any(h => participant.IsOwn(h.Owner.Session)))
                .Select(l => $"{participant.Role.Name} holds {l.Key}"));
    }
}
