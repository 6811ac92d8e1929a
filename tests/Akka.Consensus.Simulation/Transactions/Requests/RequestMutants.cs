using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs in waiting and in the handling of ids.</summary>
internal static class RequestMutants
{
    private static readonly string Ends = Liveness.Rule(RequestOracles.CallsEnd);

    public static IReadOnlyList<Mutant> All { get; } =
    [
        New("no wounds", Ends, (name, settings, isEntity) => new ParticipantRole(name, settings, isEntity) { Queue = new NoWounds() }),
        New("no wounds from a database", Ends, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Queue = isEntity ? new WaitQueue() : new NoWounds() }),
        New("older claims are passed", RequestOracles.OldestFirst, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Queue = new Passing() }),
        New("a retry loses its age", RequestOracles.OldestFirst, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Queue = new ByAttempt() }),
        Holding("keys are free after the vote", _ => false),
        Holding("read keys are free after the vote", holder => !holder.IsReadOnly),
        Holding("keys are free after a restart", holder => !holder.HasRecovered),
        New("a checkpoint loses the receipts", RequestOracles.Once, (name, settings, isEntity) =>
            new Checkpointing(name, settings, isEntity, kept => kept with { Receipts = [] })),
        New("a checkpoint loses the ids of undecided attempts", RequestOracles.Once, (name, settings, isEntity) =>
            new Checkpointing(name, settings, isEntity,
                kept => kept with { Branches = [.. kept.Branches.Select(branch => branch with { Request = null })] })),
        New("a checkpoint loses the old ids", RequestOracles.Once, (name, settings, isEntity) =>
            new Checkpointing(name, settings, isEntity, kept => kept with { OldIds = [] })),
        New("results expire by count", RequestOracles.TrueOutcome, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Receipts = new FewReceipts(settings) }),
        New("ids expire with their results", RequestOracles.Once, (name, settings, isEntity) =>
            new ParticipantRole(name, settings with { OldIdRetention = settings.IdRetention }, isEntity)),
        New("too few old ids are kept", RequestOracles.Once, (name, settings, isEntity) =>
            new ParticipantRole(name, settings with { MaxOldIds = settings.MaxOldIds / 4 }, isEntity)),
        New("a participant that has forgotten ids speaks for all", RequestOracles.TrueOutcome, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Receipts = new Overconfident(settings) }),
        New("attempts of one id run together", RequestOracles.Once, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Attempts = new Unaware() }),
        New("a lookup overlooks an attempt in doubt", RequestOracles.TrueOutcome, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Attempts = new Unaware() }),
        Storing("a lookup is not fenced", change => change is ParticipantStarted ? null : change),
        New("an abort raises no barrier", RequestOracles.TrueOutcome,
            new RequestCores { NewExecution = (request, deadline, settings) => new NoBarrier(request, deadline, settings) }),
        New("an overload overlooks a commit", RequestOracles.TrueOutcome,
            new RequestCores { NewExecution = (request, deadline, settings) => new BlindOverload(request, deadline, settings) }),
        Storing("a result is not stored", change => change is Prepared prepared ? prepared with { Result = null } : change),
        Storing("a refusal's receipt is not stored", change => change is Refused refused ? refused with { Receipt = null } : change),
        Storing("a refusal's value is not stored", change =>
            change is Refused { Receipt: { } receipt } refused ? refused with { Receipt = receipt with { Result = null } } : change),
        New("the digest is ignored", RequestOracles.TrueOutcome,
            new RequestCores { NewExecution = (request, deadline, settings) => new AnyDigest(request, deadline, settings) }),
        .. SilenceMutants.All,
        .. EntityMutants.All.Select(mutant => New(mutant.Bug, RequestOracles.Serializable, mutant.Cores)),
        .. GateMutants.All.Select(mutant => New(mutant.Bug, mutant.Oracle, mutant.Cores)),
    ];

    private static Mutant New(string bug, string oracle, RequestCores cores) =>
        new(bug, request => new RequestsRun(request, cores).Run(request.Seed), Seeds: 2000, oracle);

    private static Mutant New(string bug, string oracle, Func<string, CommitSettings, bool, ParticipantRole> participant) =>
        New(bug, oracle, new RequestCores { NewParticipant = participant, NewEntity = EntityMutants.WithoutKeyInvariant });

    private static Mutant Holding(string bug, Predicate<Branch> holds) =>
        New(bug, RequestOracles.Serializable, (name, settings, isEntity) =>
            new ParticipantRole(name, settings, isEntity) { Queue = new EarlyRelease(holds) });

    private static Mutant Storing(string bug, Func<IEvent, IEvent?> stored) =>
        New(bug, RequestOracles.TrueOutcome, (name, settings, isEntity) => new LossyStore(name, settings, isEntity, stored));

    private sealed class NoWounds : WaitQueue
    {
        public override bool Wounds(Branch waiter, Branch holder) => false;
    }

    private sealed class Unaware : ActiveAttempts
    {
        public override Branch? Of(UInt128 key) => null;
    }

    private sealed class EarlyRelease(Predicate<Branch> holds) : WaitQueue
    {
        public override bool HoldsKeys(Branch holder) => base.HoldsKeys(holder) && holds(holder);
    }

    private sealed class NoBarrier(RequestTag request, TimeSpan deadline, CommitSettings settings) : Execution(request, deadline, settings)
    {
        protected override Step.Lookup Lookup(TimeSpan now) => base.Lookup(now) with { BarrierSeed = null };
    }

    private sealed class BlindOverload(RequestTag request, TimeSpan deadline, CommitSettings settings)
        : Execution(request, deadline, settings)
    {
        protected override Step.Lookup Lookup(TimeSpan now)
        {
            var lookup = base.Lookup(now);
            return lookup is { IsFenced: false, Skipped.Count: > 0 } ? lookup with { Key = 0 } : lookup;
        }
    }

    private sealed class Checkpointing(string name, CommitSettings settings, bool isEntity,
        Func<ParticipantCheckpoint, ParticipantCheckpoint> damage) : ParticipantRole(name, settings, isEntity)
    {
        public override ParticipantCheckpoint CreateCheckpoint() => damage(base.CreateCheckpoint());
    }

    private sealed class LossyStore(string name, CommitSettings settings, bool isEntity, Func<IEvent, IEvent?> stored)
        : ParticipantRole(name, settings, isEntity)
    {
        protected override void Store(IEvent change, Effects effects)
        {
            if (stored(change) is { } rest)
                base.Store(rest, effects);
        }
    }

    private sealed class Passing : WaitQueue
    {
        public override KeyClaim? FindAhead(KeyClaim claim) => null;
    }

    private sealed class ByAttempt : WaitQueue
    {
        public override bool IsOlder(Branch one, Branch other) => one.Transaction.Nonce < other.Transaction.Nonce;
    }

    private sealed class FewReceipts(CommitSettings settings) : Receipts(settings)
    {
        protected override bool HasExpired(Receipt receipt, TimeSpan wallClock) => Count > 5;
    }

    private sealed class Overconfident(CommitSettings settings) : Receipts(settings)
    {
        public override bool RemembersAll(TimeSpan wallClock) => true;
    }

    private sealed class AnyDigest(RequestTag request, TimeSpan deadline, CommitSettings settings) : Execution(request, deadline, settings)
    {
        protected override bool IsOwn(Receipt receipt) => true;
    }
}
