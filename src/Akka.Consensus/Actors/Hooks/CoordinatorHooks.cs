using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>The hooks of a coordinator: periodically records its active transactions.</summary>
internal sealed class CoordinatorHooks(CoordinatorRole coordinator, NodeId self, ActiveTransactions active) : RoleHooks
{
    private readonly string _name = $"coordinator {self}";
    private readonly CoordinatorAges _ages = new();

    public override void Ticked(TimeSpan now) => active.Update(_name, _ages.Update(now, coordinator.Active));

    public override void Stopped() => active.Forget(_name);
}
