using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Actors;

/// <summary>The hooks of a coordinator: periodically records its active transactions.</summary>
internal sealed class CoordinatorHooks(CoordinatorRole coordinator, NodeId self, ActiveTransactions board) : RoleHooks
{
    private readonly string _name = $"coordinator {self}";

    public override void Ticked(TimeSpan now) => board.Update(_name, coordinator.Active);

    public override void Stopped() => board.Forget(_name);
}
