using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Administration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Transactions;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A participant misses a commit of two-phase commit until the only node that has stored it is gone.</summary>
[Trait("Tier", "gate")]
[StartsEarly]
public sealed class DepartingCoordinatorSpec : ClusteredHosts
{
    private const string Patient = """
        akka.consensus.client.retry-interval = 5s
        akka.coordinated-shutdown.phases.cluster-leave.timeout = 30s
        """;

    private readonly TaskCompletionSource _reachable = new();
    private readonly TaskCompletionSource<Decision> _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task A_coordinator_that_stops_should_hand_over_its_decision()
    {
        var (_, coordinator) = await CommitAsync();

        await CoordinatedShutdown.Get(coordinator).Run(CoordinatedShutdown.UnknownReason.Instance);
        _reachable.SetResult();

        Assert.Equal(Decision.Commit, await _decided.Task.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_coordinator_that_returns_after_its_removal_should_hand_over_its_decision()
    {
        var (other, coordinator) = await CommitAsync();
        await LocalGroup.AbortAsync(coordinator);
        await ConsensusMembers.Get(other).ChangeAsync(MemberChange.Remove("shop-2")).WaitAsync(Patience);
        var found = await new TransactionAdmin(other, Patience).InspectAsync(new TransactionId("t"), default);
        Assert.Equal(Knowledge.InDoubt, Assert.Single(found.Report.Participants).Knowledge);

        var returned = (await StartAsync(hocon: $"{Patient}\n{Seed(FirstAddress)}", options: NodeNamed("shop-2"))).System();
        Assert.Contains("was removed", await Consensus.Get(returned).Failed.WaitAsync(Patience), StringComparison.Ordinal);
        await LocalGroup.AbortAsync(returned);
        _reachable.SetResult();

        Assert.Equal(Decision.Commit, await _decided.Task.WaitAsync(Patience));
    }

    private async Task<(ActorSystem Other, ActorSystem Coordinator)> CommitAsync()
    {
        Voters = 3;
        var account = Props.Create(() => new Unreachable(_reachable.Task, _decided));
        var hosts = new[] { await StartBankAsync("bank"), await StartBankAsync("any"), await StartBankAsync("any") };
        await UntilUpAsync(hosts);
        var (other, coordinator) = (hosts[0].System(), hosts[2].System());
        var transaction = AtomicCommit.Get(coordinator).Begin(new() { Id = "t", Protocol = CommitProtocol.TwoPhase });
        transaction.EnlistSingleton("account", "work");
        Assert.Equal(new Committed(), await transaction.CommitAsync(Patience));
        return (other, coordinator);

        Task<IHost> StartBankAsync(string role) => StartAsync(
            akka => akka.WithSingleton<Unreachable>("account", account, new ClusterSingletonOptions { Role = "bank" }), Patient, role);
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
