using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>The hooks of a coordinator: records its active transactions, and finds out why a participant does not respond.</summary>
internal sealed class CoordinatorHooks(CoordinatorRole coordinator, NodeId self, ActiveTransactions active, FaultFinder faults,
    Func<IActorRef?> actor) : RoleHooks
{
    private const int MaxSuspects = 16;

    private readonly string _name = $"coordinator {self}";
    private readonly CoordinatorAges _ages = new();
    private Task _diagnosis = Task.CompletedTask;

    public required CoordinatorFrames Frames { get; init; }

    public override void Ticked(TimeSpan now)
    {
        active.Update(_name, _ages.Update(now, coordinator.Active));
        if (_diagnosis.IsCompleted && coordinator.ParticipantBackoff.TakeSuspects(now, MaxSuspects) is [_, ..] suspects)
            _diagnosis = DiagnoseAsync(suspects);
    }

    public override bool TrySend(RoleAddress to, IMessage message) => Frames.TryAdd(to, message);

    public override bool Receive(TimeSpan now, object message, IActorRef sender, Effects effects) =>
        Frames.Receive(now, message, sender, effects);

    public override void Stopped() => active.Forget(_name);

    private async Task DiagnoseAsync(IReadOnlyList<string> suspects)
    {
        if (await faults.FindAsync(suspects).ConfigureAwait(false) is [_, ..] found)
            actor()?.Tell(new JobEnded(() => new FaultsFound([.. found.Select(fault => fault.Name)])), ActorRefs.NoSender);
    }
}
