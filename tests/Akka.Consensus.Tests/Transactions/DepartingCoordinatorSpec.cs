using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Tests.Hosting;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A participant misses a commit of two-phase commit until the only node that has stored it is gone.</summary>
[Trait("Tier", "gate")]
public sealed class DepartingCoordinatorSpec : ClusteredHosts
{
    private const string Patient = """
        akka.consensus.client { request-timeout = 30s, retry-interval = 5s }
        akka.coordinated-shutdown.phases.cluster-leave.timeout = 30s
        """;

    private readonly TaskCompletionSource _reachable = new();
    private readonly TaskCompletionSource<Decision> _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task A_coordinator_that_stops_should_hand_over_its_decision()
    {
        var (_, coordinator) = await CommitAsync();

        await coordinator.Terminate();
        _reachable.SetResult();

        Assert.Equal(Decision.Commit, await _decided.Task.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_coordinator_that_returns_after_its_removal_should_hand_over_its_decision()
    {
        var (other, coordinator) = await CommitAsync();
        await LocalGroup.AbortAsync(coordinator);
        await ConsensusMembers.Get(other).ChangeAsync(MemberChange.Remove("shop-2")).WaitAsync(Patience);

        var returned = (await StartAsync(hocon: Seed(FirstAddress), options: NodeNamed("shop-2"))).System();
        Assert.Contains("was removed", await Consensus.Get(returned).Failed.WaitAsync(Patience), StringComparison.Ordinal);
        await LocalGroup.AbortAsync(returned);
        _reachable.SetResult();

        Assert.Equal(Decision.Commit, await _decided.Task.WaitAsync(Patience));
    }

    private async Task<(ActorSystem Other, ActorSystem Coordinator)> CommitAsync()
    {
        Voters = 3;
        var hosts = new[] { await StartAsync(hocon: Patient), await StartAsync(hocon: Patient), await StartAsync(hocon: Patient) };
        await UntilUpAsync(hosts);
        var (other, coordinator) = (hosts[0].System(), (ExtendedActorSystem)hosts[2].System());
        other.ActorOf(Props.Create(() => new Unreachable(_reachable.Task, _decided)), "account");
        var transaction = AtomicCommit.Get(coordinator).Begin(new() { Protocol = CommitProtocol.TwoPhase });
        transaction.Enlist(coordinator.Provider.ResolveActorRef($"{FirstAddress}/user/account"), "work");
        Assert.Equal(new Committed(), await transaction.CommitAsync(Patience));
        return (other, coordinator);
    }

    private sealed class Unreachable(Task reachable, TaskCompletionSource<Decision> decided) : ParticipantActor
    {
        public override string PersistenceId => "account";

        protected override void Prepare(TransactionId id, object operation) => CastVote(id, Vote.Yes);

        protected override void Finish(TransactionId id, object operation, Decision decision) => decided.SetResult(decision);

        protected override void OnMessage(object message) => Unhandled(message);

        private protected override bool Ignores(IMessage message) => message is Decide && !reachable.IsCompleted;
    }
}
