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
        _entity = cores.NewEntity(core, this);
        Commands = new EntityCommands(Host, _entity, cores.NewCommands(core, _entity, plan.CommandTimeout), CommandHistory);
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

        _entity.Start();
        Host.Expect = outcome =>
        {
            if (outcome is FinishBranch finish)
                _entity.Expect(finish);
        };
    }

    protected override void Prepare(TransactionId id, Access access) => Host.Call<ParticipantRole>((core, now, effects) =>
    {
        var older = Commands.IsWaiting ? Commands.Pending.First().Id : FindOlder(core, id, access)?.Value;
        _obstacle = RequestProbe.KeyWasHeld;
        _entity.Prepare(now, id, access, effects);
        if (_obstacle is { } probe)
            World.Probes.Hit(probe);
        else if (older is not null && core.Find(id) is { IsInDoubt: true })
            World.Violate(RequestOracles.OldestFirst, $"{id} passes the older {older} at {Host.Name}");
    });

    protected override void Finish(TransactionId id, Decision decision)
    {
        _entity.Written(id);
        Commands.Continue();
    }

    private static TransactionId? FindOlder(ParticipantRole core, TransactionId id, Access access) => core.Queue.Claims
        .Where(claim => claim.Branch.Request!.Timestamp < (core.Find(id)?.Request?.Timestamp ?? long.MaxValue))
        .FirstOrDefault(older => (older.IsWrite || access.IsWrite) && older.Keys.Any(access.Keys.Contains))?.Branch.Transaction.Id;

    private sealed class Trial(Entity entity, WriteHistory state, int interference) : ITrial<WriteHistory>
    {
        public Vote Check(object operation, out string? reason)
        {
            var access = (Access)operation;
            reason = entity.Random.Percent(access.Refusals) ? "it is refused" : null;
            entity._obstacle = reason is null ? RequestProbe.WriterMetReaders : null;
            return reason is not null ? Vote.No : access.IsWrite ? Vote.Yes : Vote.ReadOnly;
        }

        public (bool IsFinal, Operation? Value) DescribeRefusal(Transaction transaction) =>
            (entity.Random.Percent(50), RequestOracles.RefusalBy(entity.Host.Address.Name));

        public WriteHistory Apply(Func<object> operation) => state.Write(default, (Access)operation());

        public Operation? Run(Branch branch, Func<object> operation, bool isWrite)
        {
            entity._obstacle = null;
            return state.Read(branch.Transaction.Id, (Access)operation());
        }

        public string? FindFailure(IReadOnlyList<IEnumerable<Func<object>>> sequences) =>
            entity.Random.Percent(interference) ? "it interferes with an operation on other keys" : null;
    }
}
