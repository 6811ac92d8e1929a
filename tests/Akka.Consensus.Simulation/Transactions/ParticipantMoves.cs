using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// Moves participants, as sharding does: a new instance recovers from the same journal. The former one was only paused. It resumes with its
/// outdated state, gets some of the participant's messages, and runs until one of its writes finds its position taken.
/// </summary>
internal sealed class ParticipantMoves(Bank bank, Prng random) : Observer
{
    private const long LongestPause = Schedule.Second;

    private readonly List<Former> _formers = [];

    /// <summary>The participants that move.</summary>
    public IReadOnlyList<string> Names { get; init; } = bank.Plan.ParticipantNames;

    /// <summary>Whether former instances get only lookups. Any other message soon makes them write, which ends them.</summary>
    public bool DivertsOnlyLookups { get; init; }

    private World World => bank.World;

    public void Begin() => World.Schedule.After(random.Between(1, 2 * LongestPause), () =>
    {
        if (World.Faults.IsOver)
            return;
        var host = bank.Participant(random.Pick(Names));
        if (host is { Participant: { } core, Disk: { IsIdle: true, HasStrayWrite: false } })
        {
            _formers.Add(new Former(host, core) { Position = host.Disk.Durable.Count });
            World.Faults.Note(Fault.RoleCrash, host.Name, "moves, and its former instance is paused");
            host.Crash();
            host.Supervisor.StartAfter(random.Between(1, LongestPause));
        }

        Begin();
    });

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (DivertsOnlyLookups && message is not ReceiptQuery)
            return;
        foreach (var former in _formers.Where(f => f.Host.Address == to && from.Address.Name != Attacker.Name && random.Percent(30)))
            World.Schedule.After(random.Between(1, random.Pick([1000, LongestPause])), () => Resume(former, from.Address, message));
    }

    private void Resume(Former former, RoleAddress from, IMessage message)
    {
        if (World.Faults.IsOver || !_formers.Contains(former))
            return;
        World.Probes.Hit(TransactionProbe.FormerInstanceResumed);
        var (effects, now) = (new Effects(), former.Host.Node.Now);
        RefuseUnvoted();
        if (!TryExecute(former, effects))
            return;
        former.Core.Receive(now, from, message, effects);
        RefuseUnvoted();
        former.Core.Tick(now, effects);
        _ = TryExecute(former, effects);

        // The ledger belongs to the new instance, which may vote yes.
        void RefuseUnvoted()
        {
            foreach (var branch in former.Core.Branches.Where(b => b.IsPreparing).ToList())
            {
                former.Core.Reject(now, branch.Transaction.Id, AbortCause.Refused, Ledger.IsTooLow, effects,
                    Requests.RequestOracles.RefusalBy(branch.Name));
            }
        }
    }

    private bool TryExecute(Former former, Effects effects)
    {
        var isFenced = false;
        foreach (var effect in effects.Items)
        {
            // With a separate ledger, the new instance writes an event as soon as it starts.
            if (effect.Kind == EffectKind.Persist && !isFenced)
                isFenced = !bank.Plan.IsOneJournal || !former.Host.Disk.TryInsert(former.Position++, effect.Event!);
            else if (effect.Kind == EffectKind.Send || (effect.Kind == EffectKind.SendWhenDurable && !isFenced))
                bank.Group.Send(former.Host, effect.To, effect.Message!);
        }

        effects.Clear();
        if (isFenced)
            _formers.Remove(former);
        return !isFenced;
    }

    private sealed record Former(RoleHost Host, ParticipantRole Core)
    {
        public int Position { get; set; }
    }
}

/// <summary>A former instance acknowledges a commit for which its successor has voted.</summary>
internal sealed class AcknowledgesWithoutAWrite : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new Unfenced(name, settings, isOneJournal);

    private sealed class Unfenced(string name, CommitSettings settings, bool isOneJournal) : ParticipantRole(name, settings, isOneJournal)
    {
        protected override void Store(IEvent change, Effects effects)
        {
            if (change is not ParticipantStarted)
                base.Store(change, effects);
        }
    }
}
