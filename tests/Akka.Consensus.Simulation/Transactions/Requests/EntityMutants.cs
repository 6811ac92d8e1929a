using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs in the rules of an entity. Each breaks serializability.</summary>
internal static class EntityMutants
{
    public static IReadOnlyList<(string Bug, RequestCores Cores)> All { get; } =
    [
        ("a writer acquires its keys as a reader", new() { NewEntity = (role, code) => new NeverExclusive(role, code) }),
        ("a reader holds no keys", new() { NewEntity = (role, code) => new UnheldReads(role, code) }),
        ("a vote misses the commits being written", new() { NewEntity = (role, code) => new DurableOnly(role, code) }),
        Replaying("a replay applies an abort", stored => stored is BranchDecided any ? any with { Decision = Decision.Commit } : stored),
        Replaying("a replay skips a commit", stored => stored is BranchDecided any ? any with { Decision = Decision.Abort } : stored),
        Replaying("a checkpoint's writes are recovered as reads", stored => stored is ParticipantCheckpoint kept
            ? kept with { Branches = [.. kept.Branches.Select(branch => branch with { IsReadOnly = true })] }
            : stored),
    ];

    /// <summary>The invariant would end a run before an oracle could show that it finds the bug.</summary>
    public static EntityCore<WriteHistory> WithoutKeyInvariant(ParticipantRole role, IEntityCode<WriteHistory> code) =>
        new Unchecked(role, code);

    private static (string, RequestCores) Replaying(string bug, Func<IEvent, IEvent> misread) =>
        (bug, new() { NewEntity = (role, code) => new Misreading(role, code, misread) });

    private class Unchecked(ParticipantRole role, IEntityCode<WriteHistory> code) : EntityCore<WriteHistory>(role, code, new([]))
    {
        protected override bool AreFree(IReadOnlyList<string> keys, bool isWrite, Branch? top) => true;
    }

    private sealed class NeverExclusive(ParticipantRole role, IEntityCode<WriteHistory> code) : Unchecked(role, code)
    {
        protected override bool TryAcquire(TimeSpan now, TransactionId id, IReadOnlyList<string> keys, bool isWrite, Effects effects) =>
            base.TryAcquire(now, id, keys, isWrite: false, effects);
    }

    private sealed class UnheldReads(ParticipantRole role, IEntityCode<WriteHistory> code) : Unchecked(role, code)
    {
        protected override void Hold(TransactionId id, IReadOnlyList<string> keys, Func<object> operation, bool isWrite) =>
            base.Hold(id, isWrite ? keys : [], operation, isWrite);
    }

    private sealed class DurableOnly(ParticipantRole role, IEntityCode<WriteHistory> code) : Unchecked(role, code)
    {
        private readonly IEntityCode<WriteHistory> _code = code;

        protected override ITrial<WriteHistory> BeginTrial() => _code.BeginTrial(State);
    }

    private sealed class Misreading(ParticipantRole role, IEntityCode<WriteHistory> code, Func<IEvent, IEvent> misread)
        : Unchecked(role, code)
    {
        protected override void Replay(IEvent stored) => base.Replay(misread(stored));
    }
}
