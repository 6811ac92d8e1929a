using Akka.Cluster;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>The current and former addresses of voters, in whatever order they are reported.</summary>
public sealed class VoterAddressesSpec
{
    private static readonly NodeId Voter = new("node-3");
    private static readonly UniqueAddress Former = Place(4053);
    private static readonly UniqueAddress Now = Place(4063);

    private readonly VoterAddresses _places = new(_ => null);

    public static TheoryData<int> Orders => [.. Enumerable.Range(0, 6)];

    [Theory(DisplayName = "A voter that has returned at another address should be detected, in any order of the reports")]
    [MemberData(nameof(Orders))]
    public void A_voter_that_has_come_back_elsewhere_should_be_known_to_have(int order)
    {
        Action<VoterAddresses>[] told = [p => p.Seen(Voter, Former), p => p.Seen(Voter, Now), p => p.Missed(Former)];
        int[] rest = order % 3 == 0 ? [1, 2] : order % 3 == 1 ? [0, 2] : [0, 1];

        told[order % 3](_places);
        told[rest[order / 3]](_places);
        Assert.Empty(_places.Replaced);
        told[rest[1 - (order / 3)]](_places);

        Assert.Equal([Former], _places.Replaced);
        Assert.Equal(Now, _places.SuccessorOf(Former));
        Assert.Equal(Voter, _places.VoterAt(Former));
    }

    [Fact(DisplayName = "A voter should count as replaced only while one of its addresses is reachable and the other is not")]
    public void A_voter_that_is_not_reached_elsewhere_should_not_be_replaced()
    {
        _places.Seen(Voter, Former);
        _places.Seen(Voter, Now);
        Assert.Empty(_places.Replaced);

        _places.Missed(Former);
        _places.Missed(Now);
        Assert.Empty(_places.Replaced);

        _places.Heard(Former);
        Assert.Equal([Now], _places.Replaced);

        _places.Gone(Former);
        Assert.Empty(_places.Replaced);
    }

    [Fact(DisplayName = "Another voter, or a new process at the same address, should not count as a replacement")]
    public void Another_voter_should_replace_nobody()
    {
        _places.Seen(Voter, Former);
        _places.Missed(Former);

        _places.Seen(new NodeId("node-2"), Now);
        _places.Seen(Voter, new UniqueAddress(Former.Address, Former.Uid + 1));

        Assert.Empty(_places.Replaced);
    }

    private static UniqueAddress Place(int port) => new(new Akka.Actor.Address("akka.tcp", "consensus", "127.0.0.1", port), port);
}
