using Akka.Consensus.Core.Client;
using Xunit;

namespace Akka.Consensus.Core.Tests.Client;

public sealed class QueriesSpec
{
    private static readonly ClientId Self = new("client");
    private static readonly RoleAddress Best = RoleAddress.Proposer(new NodeId("best"));

    [Fact(DisplayName = "A query for a specific node should be sent and retried only there, without causing a node switch")]
    public void A_question_for_one_node_should_go_to_that_node()
    {
        var queries = new Queries(new ClientSettings());
        var effects = new Effects();
        var only = new NodeId("only");
        queries.Add(1, new StatusQuery(Self, 1), TimeSpan.FromSeconds(10), effects, only);

        foreach (var second in new[] { 1, 2 })
        {
            Assert.False(queries.Send(TimeSpan.FromSeconds(second), Best, effects));
            Assert.Equal(RoleAddress.Proposer(only), Assert.Single(effects.Items).To);
            effects.Clear();
        }
    }

    [Fact(DisplayName = "A query for any node should go to the preferred node, and its retry should cause a node switch")]
    public void A_question_for_any_node_should_go_where_it_is_best_answered()
    {
        var queries = new Queries(new ClientSettings());
        var effects = new Effects();
        queries.Add(1, new StatusQuery(Self, 1), TimeSpan.FromSeconds(10), effects);

        Assert.False(queries.Send(TimeSpan.FromSeconds(1), Best, effects));
        Assert.True(queries.Send(TimeSpan.FromSeconds(2), Best, effects));

        Assert.Equal([Best, Best], effects.Items.Select(e => e.To));
    }
}
