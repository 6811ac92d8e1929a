using Akka.Consensus.Core.Client;
using Xunit;

namespace Akka.Consensus.Core.Tests.Client;

public sealed class DetourSpec
{
    private static readonly NodeId Leader = new("leader");
    private static readonly NodeId Follower = new("follower");
    private static readonly StatusQuery Question = new(default, 1);
    private static readonly StatusAnswer Answer = new(1, Leader, default, IsLeaderHeard: true, []);

    private readonly Detour _detour = new(retryInterval: TimeSpan.FromSeconds(1));

    [Fact]
    public void A_client_that_gets_answers_should_send_directly()
    {
        for (var second = 0; second < 5; second++)
        {
            Assert.Null(Route(second, Leader));
            _detour.Answered(TimeSpan.FromSeconds(second), Answer, relay: null);
        }
    }

    [Fact]
    public void A_relay_that_has_answered_should_be_kept_twice_as_long_after_each_failed_direct_attempt()
    {
        Assert.Null(Route(0, Leader));
        Assert.Equal(Follower, Route(1, Follower));
        Relayed(1);

        Assert.Equal(Follower, Route(2.9, Leader));
        Relayed(2.9);
        Assert.Null(Route(3.1, Leader));
        Assert.Equal(Follower, Route(4.1, Follower));
        Relayed(4.1);
        Assert.Equal(Follower, Route(8, Leader));
    }

    [Fact]
    public void A_relay_that_stops_answering_should_be_given_up()
    {
        Relayed(0);
        Assert.Equal(Follower, Route(0.1, Leader));

        Assert.Equal(LockClient.AnyNode, Route(1.1, LockClient.AnyNode));
    }

    private NodeId? Route(double second, NodeId target) => _detour.Route(TimeSpan.FromSeconds(second), target, Question);

    private void Relayed(double second) => _detour.Answered(TimeSpan.FromSeconds(second), Answer, Follower);
}
