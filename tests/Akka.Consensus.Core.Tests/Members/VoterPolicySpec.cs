using System.Collections.Immutable;
using Akka.Consensus.Core.Members;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>A node is a digit, its zone, and ? (unresponsive), ! (stopping), + (lost), - (gone) or * (on probation).</summary>
public sealed class VoterPolicySpec
{
    [Theory]
    [InlineData(3, 3, "0! 1! 2!", "3 4 5 6", "345")]
    [InlineData(3, 3, "0! 1 2", "3* 4", "124")]
    [InlineData(3, 3, "0! 1 2", "3*", "123")]
    [InlineData(3, 3, "0a 1b 2c!", "3a 4c", "014")]
    [InlineData(3, 3, "0 1! 2?", "3 4", "023")]
    [InlineData(3, 3, "0 1! 2+", "3", "013")]
    [InlineData(3, 3, "0! 1! 2!", "3", null)]
    [InlineData(3, 3, "0 1! 2!", "", null)]
    [InlineData(3, 5, "0 1 2 3 4!", "", null)]
    [InlineData(3, 5, "0 1 2 3 4+", "", null)]
    [InlineData(3, 5, "0 1 2 3 4-", "", "012")]
    [InlineData(3, 5, "0 1 2 3! 4!", "", "012")]
    [InlineData(3, 5, "0 1 2 3! 4?", "", "012")]
    [InlineData(3, 5, "0 1 2 3! 4!", "5", "01235")]
    [InlineData(5, 5, "0 1 2 3! 4!", "", null)]
    [InlineData(5, 5, "0 1 2! 3? 4?", "", "012")]
    [InlineData(1, 1, "0!", "1", "1")]
    [InlineData(1, 5, "0 1! 2!", "", "0")]
    public void Voters_that_leave_should_give_way_if_that_helps(int fewest, int most, string voters, string spares, string? next) =>
        Assert.Equal(next, Text(new VoterPolicy(fewest, most).Replace(Parse(voters), Parse(spares))));

    [Theory]
    [InlineData(5, "0 1 2", "3", null)]
    [InlineData(5, "0 1 2", "3 4*", null)]
    [InlineData(5, "0 1 2", "3 4 5 6", "01234")]
    [InlineData(3, "1 2 3", "0*", null)]
    [InlineData(3, "1 2 3", "0", "012")]
    [InlineData(3, "0a 1a 2b", "3b 4c", "024")]
    [InlineData(3, "0a 2b 4c", "1a 3b", null)]
    public void Voters_should_follow_the_size_the_zones_and_the_names(int most, string voters, string spares, string? next) =>
        Assert.Equal(next, Text(new VoterPolicy(3, most).Improve(Parse(voters), Parse(spares))));

    [Theory]
    [InlineData("0 1! 2!", "", "0")]
    [InlineData("0 1! 2?", "", "0")]
    [InlineData("0 1! 2-", "", "0")]
    [InlineData("0! 1! 2!", "", "1")]
    [InlineData("0! 1! 2!", "3", "3")]
    [InlineData("0! 1! 2!", "3 4", "034")]
    [InlineData("0! 1! 2!", "3 4 5", "345")]
    [InlineData("1!", "2 3", "2")]
    [InlineData("1!", "", null)]
    [InlineData("0 1 2!", "", null)]
    [InlineData("0 1 2-", "", null)]
    [InlineData("0? 1 2+", "", null)]
    public void With_seats_voters_that_stop_should_leave_one_rather_than_no_quorum(string voters, string spares, string? next) =>
        Assert.Equal(next, Text(new SeatVoterPolicy(new NodeId("1"), 3, 3).Replace(Parse(voters), Parse(spares))));

    [Fact]
    public void With_seats_a_leader_that_may_be_about_to_exit_should_not_become_the_only_voter()
    {
        var voters = Parse("0! 1! 2!").ConvertAll(voter => voter with { StoppedEarlier = voter.Id.Value != "2" });

        Assert.Equal("2", Text(new SeatVoterPolicy(new NodeId("1"), 3, 3).Replace(voters, [])));
    }

    [Theory]
    [InlineData(3, "0", "1", null)]
    [InlineData(3, "0", "1* 2*", "012")]
    [InlineData(5, "0", "1 2 3", "012")]
    [InlineData(3, "0 1 2 3 4", "", "012")]
    public void With_seats_the_number_of_voters_should_stay_odd(int wanted, string voters, string spares, string? next) =>
        Assert.Equal(next, Text(new SeatVoterPolicy(new NodeId("0"), wanted, wanted).Improve(Parse(voters), Parse(spares))));

    [Fact]
    public void Improvements_should_come_to_an_end_with_even_zones() => Gen.Char["abc"].Array[5, 10].SampleSeeded(zones =>
    {
        var nodes = Parse(string.Join(' ', zones.Select((zone, i) => $"{i}{zone}")));
        var voters = nodes[^3..];
        for (var steps = 0; new VoterPolicy(3, 5).Improve(voters, [.. nodes.Except(voters)]) is { } next; steps++)
        {
            Assert.True(steps < 20);
            voters = nodes.FindAll(node => next.Contains(node.Id));
        }

        var fullest = voters.CountBy(voter => voter.Zone).Max(zone => zone.Value);
        Assert.Equal(5, voters.Count);
        Assert.All(nodes.Except(voters), spare => Assert.True(voters.Count(voter => voter.Zone == spare.Zone) + 1 >= fullest));
    });

    private static string? Text(ImmutableArray<NodeId>? voters) => voters is { } ids ? string.Concat(ids.Order()) : null;

    private static List<Candidate> Parse(string nodes) =>
    [
        .. from node in nodes.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           let availability = (Availability)("?!+-".IndexOf(node[^1]) + 1)
           let zone = string.Concat(node.Where(char.IsLetter))
           select new Candidate(new NodeId(node[..1]), availability, zone) { IsOnProbation = node.EndsWith('*') },
    ];
}
