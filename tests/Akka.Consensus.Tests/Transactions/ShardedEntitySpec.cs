using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The problems of sharded entities.</summary>
public sealed class ShardedEntitySpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private ParticipantProblems Problems => ParticipantProblems.Of(node.System);

    [Fact]
    public async Task A_shard_that_depends_on_the_operation_should_be_refused()
    {
        var region = await StartAsync("refused");

        Assert.Throws<ArgumentException>("region", () => node.Begin(new()).EnlistEntity(region, "ada", new GetBalance("north")));
    }

    [Fact]
    public async Task A_shard_that_depends_on_another_message_should_not_start_the_entity()
    {
        var region = await StartAsync("reported");

        region.Tell(new ShardingEnvelope("bob", new GetBalance("north")));

        await UntilAsync(() => IsReported("refuses to start. The message extractor of entity:reported sends transactions and other"));
    }

    [Fact]
    public async Task An_entity_that_cannot_start_should_be_reported_until_its_shard_leaves()
    {
        var writer = node.System.ActorOf(Props.Create<JournalWriterActor>("bank-eve"));
        await Task.WhenAll(writer.Ask<string>("a former event", Patience), writer.Ask<string>("another", Patience));
        node.Execute("DELETE FROM journal WHERE persistence_id = 'bank-eve' AND sequence_number = 1");
        var region = await StartAsync("leaving");

        region.Tell(new ShardingEnvelope("eve", new GetIncarnation()));
        await UntilAsync(() => IsReported("bank-eve"));

        region.Tell(GracefulShutdown.Instance);
        await UntilAsync(() => !IsReported("bank-eve"));
    }

    private bool IsReported(string text) => Problems.Degrading.Any(problem => problem.Contains(text, StringComparison.Ordinal));

    private Task<IActorRef> StartAsync(string type) => ClusterSharding.Get(node.System)
        .StartAsync(type, id => Props.Create<Bank>(id), ClusterShardingSettings.Create(node.System), new ByMessage());

    private sealed class ByMessage : IMessageExtractor
    {
        public string? EntityId(object message) => null;

        public object EntityMessage(object message) => message;

        public string ShardId(object message) => message is ShardingEnvelope { Message: GetBalance get } ? get.Account : "other";

        public string ShardId(string entityId, object? messageHint = null) => ShardId(messageHint!);
    }
}
