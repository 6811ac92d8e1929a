using Akka.Consensus.Checkers.Transactions;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>The shell and the application's code around an <see cref="EntityCore{TState}"/>.</summary>
internal sealed class Entity(RoleHost host, Prng random, RequestsPlan plan, RequestCores cores)
    : Resource(host, random), IEntityCode<WriteHistory>
{
    // A checkpoint has only the name of its state, which grows throughout a run.
    private readonly Dictionary<string, WriteHistory> _saved = [];
    private EntityCore<WriteHistory> _entity = null!;
    private RequestProbe? _obstacle;

    public override IReadOnlyList<(string Key, TransactionId Writer)> Writes => _entity.State.Items;

    public bool MayInterfere => plan.Interference > 0;

    /// <summary>Those of the latest instance.</summary>
    public EntityCommands Commands { get; private set; } = null!;

    /// <summary>The commands that have run in all instances, by their ids.</summary>
    public Dictionary<string, TransactionCall> CommandHistory { get; } = [];

    /// <summary>The core of the next instance.</summary>
    public IRole NewCore(ParticipantRole role)
    {
        _entity = cores.NewEntity(role, this);
        Commands = new EntityCommands(Host, _entity, cores.NewGate(_entity, plan.CommandTimeout), CommandHistory);
        return new Instance(_entity);
    }

    public IDisposable Enter(PrepareBranch prepare)
    {
        var (id, access) = (prepare.Transaction.Id, Access.Of(prepare.Operation));
        _obstacle = RequestProbe.KeyWasHeld;
        return new Examination(this, id, Commands.IsWaiting ? Commands.Pending.First().Id : FindOlder(_entity.Role, id, access)?.Value);
    }

    public object Read(PrepareBranch prepare, out string? obstacle)
    {
        obstacle = null;
        return Access.Of(prepare.Operation);
    }

    public bool IsFatal(Exception failure) => true;

    public void Failed(TransactionId id, Exception failure) => throw failure;

    public Func<object> ReaderOf(Operation operation, object? read = null) => () => Access.Of(operation);

    public IReadOnlyList<string> KeysOf(object operation) => ((Access)operation).Keys;

    public (Operation Written, string? Refusal) Write(object operation) => (((Access)operation).ToOperation(), null);

    public ITrial<WriteHistory> BeginTrial(WriteHistory state) => new Trial(this, state, plan.Interference);

    public WriteHistory Commit(WriteHistory state, object operation, TransactionId? id) => state.Write(id!.Value, (Access)operation);

    public Func<IReadOnlyList<object>, WriteHistory> BeginEvents(WriteHistory state) =>
        events => state = events.Aggregate(state, EntityCommands.Apply);

    public override ParticipantCheckpoint CheckpointOf(ParticipantRole core)
    {
        var name = $"{_saved.Count}";
        _saved[name] = _entity.Latest;
        return core.CreateCheckpoint() with { State = new Operation(1, name, Value.Of("")) };
    }

    public override void Stepped(RoleHost role)
    {
        if (role == Host)
            Commands.Continue();
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (role == Host && outcome is EntityCommands.Stored stored)
            Commands.OnStored(stored);
        base.OnOutcome(role, outcome);
    }

    protected override void Recover(ParticipantRole core)
    {
        var events = Host.Disk.Durable.ToList();
        foreach (var stored in events.Skip(events.FindLastIndex(each => each is ParticipantCheckpoint)))
        {
            if (stored is ParticipantCheckpoint kept)
                _entity.Restore(_saved[kept.State!.Manifest]);
            if (stored is Changed)
                _entity.Restore(EntityCommands.Apply(_entity.State, stored));
            else
                _entity.Recover(stored);
        }

        _entity.EndRecovery();
    }

    protected override void Finish(TransactionId id, Decision decision)
    {
        _entity.Written(id);
        Commands.Continue();
    }

    private static TransactionId? FindOlder(ParticipantRole core, TransactionId id, Access access) => core.Queue.Claims
        .Where(claim => claim.Branch.Request!.Timestamp < (core.Find(id)?.Request?.Timestamp ?? long.MaxValue))
        .FirstOrDefault(older => (older.IsWrite || access.IsWrite) && older.Keys.Any(access.Keys.Contains))?.Branch.Transaction.Id;

    /// <summary>Like the actor, the entity reads its journal itself, from the last checkpoint.</summary>
    internal sealed class Instance(EntityCore<WriteHistory> core) : IRole
    {
        public ParticipantRole Role => core.Role;

        public EntityCore<WriteHistory> Core => core;

        public Pace Pace => core.Pace;

        public void Recover(IEvent stored)
        {
        }

        public void Start(TimeSpan now, Effects effects) => core.Start(now, effects);

        public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects) => core.Receive(now, from, message, effects);

        public void Tick(TimeSpan now, Effects effects) => core.Tick(now, effects);
    }

    private sealed class Examination(Entity entity, TransactionId id, string? older) : IDisposable
    {
        public void Dispose()
        {
            if (entity._obstacle is { } probe)
                entity.World.Probes.Hit(probe);
            else if (older is not null && entity._entity.Role.Find(id) is { IsInDoubt: true })
                entity.World.Violate(RequestOracles.OldestFirst, $"{id} passes the older {older} at {entity.Host.Name}");
        }
    }

    private sealed class Trial(Entity entity, WriteHistory state, int interference) : ITrial<WriteHistory>
    {
        public Vote Check(object operation, out string? reason)
        {
            var access = (Access)operation;
            reason = entity.Random.Percent(access.Refusals) ? "it is refused" : null;
            entity._obstacle = reason is null ? RequestProbe.WriterMetReaders : null;
            return reason is not null ? Vote.No : access.IsWrite ? Vote.Yes : Vote.ReadOnly;
        }

        public (bool IsFinal, Operation? Value) DescribeRefusal(Transaction transaction)
        {
            if (state.Items is [.., { Writer.Value: null }])
                entity.World.Violate(RequestOracles.TrueOutcome, $"{entity.Host.Name} refuses {transaction.Id} for an undecided state");
            return (entity.Random.Percent(50), RequestOracles.RefusalBy(entity.Host.Address.Name));
        }

        public WriteHistory Apply(IReadOnlyList<Func<object>> operations) =>
            operations.Aggregate(state, (before, operation) => before.Write(default, (Access)operation()));

        public Operation? Run(Branch branch, Func<object> operation, bool isWrite)
        {
            entity._obstacle = null;
            return state.Read(branch.Transaction.Id, (Access)operation());
        }

        public string? FindFailure(IReadOnlyList<IEnumerable<Func<object>>> sequences) =>
            entity.Random.Percent(interference) ? "it interferes with an operation on other keys" : null;
    }
}
