using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>One transaction run: checks safety during the faults, and afterwards that no participant stays in doubt.</summary>
internal sealed class TransactionsRun
{
    // Most messages arrive within this time.
    private const long LongestLossDelay = 100 * Schedule.Millisecond;

    private readonly TransactionsPlan _plan;
    private readonly Bank _bank;
    private readonly Transfers _transfers;

    /// <param name="request">Specifies the run.</param>
    /// <param name="protocol">The protocol; null for one that is drawn.</param>
    /// <param name="cores">Which cores take part.</param>
    /// <param name="suits">Plans are drawn until one satisfies it; null for any. Some mutants fail only in rare plans.</param>
    public TransactionsRun(RunRequest request, CommitProtocol? protocol, TransactionCores cores, Predicate<TransactionsPlan>? suits = null)
    {
        var random = new Prng(request.Seed, RandomStream.Plan);
        var plan = TransactionsPlan.Draw(random, protocol);
        while (suits?.Invoke(plan) == false)
            plan = TransactionsPlan.Draw(random, protocol);
        _plan = plan with { Faults = request.Changes.Apply(plan.Faults) };
        _bank = new Bank(request.NewWorld(_plan.Faults), _plan, cores);
        _transfers = new Transfers(_bank);
        _bank.Group.Observers.Add(new TransactionProbes(World));
        if (_plan.Lost is { } lost)
            _bank.Group.Observers.Add(new Loss(_bank.Participant(lost), _plan.LossAt!.Value, _transfers.Random));
    }

    /// <summary>Whether participants move, in a run with faults. Three-phase commit does not tolerate their pauses.</summary>
    public bool HasMoves { get; init; }

    private World World => _bank.World;

    /// <summary>Runs it.</summary>
    public RunResult Run(ulong seed) =>
        RunResult.Of(seed, World, _plan.Describe(), Play, () => _bank.Facts.Committed + _bank.Facts.Aborted);

    private void Play()
    {
        var faults = new FaultInjector(World, new Model(_bank));
        faults.Start();
        faults.Begin();
        _transfers.Begin();
        if (HasMoves && _plan is { IsFaultFree: false, Protocol: not CommitProtocol.ThreePhase })
        {
            var moves = new ParticipantMoves(_bank, _transfers.Random);
            _bank.Group.Observers.Add(moves);
            moves.Begin();
        }

        World.PassUntil(_plan.Faults.FaultyTime);
        _transfers.Demand([.. faults.Heal().Where(n => !n.HasForgotten)]);
        World.RunUntilLive();
    }

    /// <summary>
    /// Paxos Commit tolerates the loss of some acceptors. It does not tolerate the loss of their state if acceptors that have forgotten a
    /// transaction also stop participating in it. The other protocols tolerate no loss.
    /// </summary>
    internal sealed class Model(Bank bank) : FaultModel(bank.World)
    {
        private readonly TransactionsPlan _plan = bank.Plan;

        public override IReadOnlyList<Node> Voters { get; } = [.. bank.World.Nodes.Take(bank.Plan.Acceptors.Count)];

        public override int Quorum => Voters.Count - (_plan.Protocol == CommitProtocol.PaxosCommit ? _plan.Failures : 0);

        public override bool MayForget => _plan.MayForget;
    }

    /// <summary>
    /// After a given time, permanently removes a participant soon after it has voted yes, so that a commit may wait for it.
    /// </summary>
    private sealed class Loss(RoleHost participant, long since, Prng random) : Observer
    {
        private bool _isDue;

        public override void BecameDurable(RoleHost role, IEvent change)
        {
            var world = role.Node.World;
            if (role != participant || change is not Prepared || world.Schedule.Now < since || _isDue)
                return;
            _isDue = true;
            world.Schedule.After(random.Between(1, LongestLossDelay), () =>
            {
                if (world.Faults.IsOver)
                    return;
                participant.Node.Lose();
                world.Probes.Hit(TransactionProbe.ParticipantWasLost);
            });
        }
    }
}
