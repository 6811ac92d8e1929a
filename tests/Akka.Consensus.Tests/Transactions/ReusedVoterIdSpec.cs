using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A new group numbers its transactions from the start, but a participant remembers the numbers of a former group.</summary>
[Trait("Tier", "gate")]
public sealed class ReusedVoterIdSpec : ClusteredHosts
{
    [Theory]
    [InlineData(CommitProtocol.PaxosCommit)]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    public async Task The_abort_and_the_log_should_name_the_cause_and_the_remedy(CommitProtocol protocol)
    {
        var reason = Assert.IsType<Aborted>(await CommitAsync("node-1", protocol)).Reason;

        Assert.Matches("voter node-1.*reused.*new node ids.*/user/survivor", reason);
        await UntilAsync(() => Warnings.Any(line => line.Contains(reason, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_group_with_a_new_id_should_commit() =>
        Assert.IsType<Committed>(await CommitAsync("node-2", CommitProtocol.PaxosCommit));

    private async Task<TransactionOutcome> CommitAsync(string voter, CommitProtocol protocol)
    {
        var host = await StartAsync(hocon: $"{Seed(FirstAddress)}\nakka.consensus.transactions.suspicion-timeout = 30s",
            options: new() { NodeId = voter, Members = [voter], DataDirectory = NodeNamed(voter).DataDirectory });
        await UntilUpAsync(host);
        var system = host.System();
        var transaction = AtomicCommit.Get(system).Begin(new() { Protocol = protocol });
        IActorRef[] participants = [system.ActorOf(Props.Create<Gate>("new"), "new"), system.ActorOf(Props.Create<Survivor>(), "survivor")];
        foreach (var participant in participants)
        {
            participant.Tell(Vote.Yes);
            transaction.Enlist(participant, "work");
        }

        return await transaction.CommitAsync(Patience);
    }

    private sealed class Survivor : Gate
    {
        public Survivor() : base("survivor") =>
            Role.Recover(new ParticipantCheckpoint([], [], [], Forgotten: [new SerialNumber(new("node-1"), 300)]));
    }
}
