using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Seats;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

public sealed class PeerReachSpec
{
    private static readonly NodeId Peer = new("seat-0");

    [Theory]
    [InlineData("ssl.tcp://shop@10.0.0.1:4053", "ssl.tcp://shop@10.0.0.2:4053", "the network allows")]
    [InlineData("ssl.tcp://shop@backend:4053", "ssl.tcp://shop@backend:4053", "on each to its own address")]
    [InlineData("tcp://shop@127.0.0.1:4001", "tcp://shop@127.0.0.1:4002", "on each to its own address")]
    [InlineData("ssl.tcp://shop@10.0.0.1:4053", "tcp://shop@127.0.0.1:4002", "Only one of them uses TLS")]
    public void A_replica_that_never_sends_should_be_named_with_both_addresses_and_the_setting(string own, string other, string remedy)
    {
        var (reach, address) = (new PeerReach(Address.Parse($"akka.{own}")), Address.Parse($"akka.{other}"));

        Assert.Null(reach.Update(TimeSpan.Zero, [(Peer, address, IsHeard: false, IsNeeded: true)]));
        var problem = reach.Update(PeerReach.Patience, [(Peer, address, IsHeard: false, IsNeeded: true)]);

        Assert.All([own.Split('@')[1], other.Split('@')[1], "public-hostname", remedy],
            part => Assert.Contains(part, problem, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_replica_that_has_sent_once_or_need_not_should_not_be_blamed_on_its_address(bool wasHeard, bool isNeeded)
    {
        var (reach, address) = (new PeerReach(Address.Parse("akka.tcp://shop@a:1")), Address.Parse("akka.tcp://shop@b:1"));

        reach.Update(TimeSpan.Zero, [(Peer, address, wasHeard, isNeeded)]);
        reach.Update(PeerReach.Patience, [(Peer, address, IsHeard: false, isNeeded)]);

        Assert.Null(reach.Update(3 * PeerReach.Patience, [(Peer, address, IsHeard: false, isNeeded)]));
    }
}
