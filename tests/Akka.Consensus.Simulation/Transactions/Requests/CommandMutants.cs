using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs in the turns of commands.</summary>
internal static class CommandMutants
{
    public static IReadOnlyList<(string Bug, string Oracle, RequestCores Cores)> All { get; } =
    [
        ("a command passes an undecided transaction", RequestOracles.Serializable,
            new() { NewCommands = (role, entity, timeout) => new Hasty(role, entity, timeout, () => !entity.IsWriting) }),
        ("a command misses the commits being written", RequestOracles.Serializable,
            new() { NewCommands = (role, entity, timeout) => new Hasty(role, entity, timeout, () => entity.OldestUndecided is null) }),
        ("transactions pass a waiting command", RequestOracles.OldestFirst,
            new() { NewCommands = (role, entity, timeout) => new Yielding(role, entity, timeout) }),
        ("the turn of commands never ends", Liveness.Rule(RequestOracles.CallsEnd),
            new() { NewCommands = (role, entity, timeout) => new Endless(role, entity, timeout) }),
    ];

    private sealed class Hasty(ParticipantRole role, EntityCore<WriteHistory> entity, TimeSpan timeout, Func<bool> isFree)
        : CommandScheduler<WriteHistory>(role, entity, timeout)
    {
        protected override bool IsFree => isFree();
    }

    private sealed class Yielding(ParticipantRole role, EntityCore<WriteHistory> entity, TimeSpan timeout)
        : CommandScheduler<WriteHistory>(role, entity, timeout)
    {
        protected override void PauseVotes()
        {
        }
    }

    private sealed class Endless(ParticipantRole role, EntityCore<WriteHistory> entity, TimeSpan timeout)
        : CommandScheduler<WriteHistory>(role, entity, timeout)
    {
        public override void EndTurn(TimeSpan now, Effects effects)
        {
        }
    }
}
