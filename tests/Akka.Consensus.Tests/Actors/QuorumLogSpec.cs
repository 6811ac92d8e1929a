using Akka.Configuration;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Core;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>The log of the voter a of a, b and c, in virtual time.</summary>
public sealed class QuorumLogSpec
{
    private readonly RecordedLog _log = new();
    private TimeSpan _now;
    private bool _isBeingRemoved;

    [Fact]
    public void An_outage_should_be_logged_once_however_long_it_lasts()
    {
        Run("", (5, "", "b"), (3600, "bc", null), (1, "c", null), (3600, "c", "a"));

        _log.ShouldBe("^WARNING The voter b is unreachable", "^WARNING The voter c", "^ERROR The quorum is lost.* Start b, c",
            "^INFO The voter b is reachable", "^INFO The quorum is available again after 3602 s");
    }

    [Theory]
    [InlineData(5, "^WARNING The quorum is lost.* expected")]
    [InlineData(0, "^ERROR There is no quorum.* Start b, c")]
    public void The_removal_of_the_library_should_explain_only_a_quorum_that_was_there(int secondsWithQuorum, string line)
    {
        _isBeingRemoved = true;

        Run("", (secondsWithQuorum, "", "b"), (60, "bc", null));

        Assert.Matches(line, _log.All.Last());
    }

    [Fact]
    public void A_start_and_an_election_should_not_be_logged()
    {
        Run("", (8, "bc", null), (5, "", "b"), (2, "b", null), (60, "", "a"));

        Assert.Empty(_log.All);
    }

    [Theory]
    [InlineData(1, "bc", null, "without a quorum. Start b, c")]
    [InlineData(1, "", "a", "every running member has the same setting")]
    [InlineData(5, "", "a", "5 nodes have caught up")]
    public void A_number_of_voters_that_takes_no_effect_should_be_explained(int voters, string down, string? leader, string reason)
    {
        Run($"name = a, voters = {voters}", (600, down, leader));

        Assert.Matches(reason, Assert.Single(_log.All, line => line.Contains("consensus.voters", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("", 2, 0)]
    [InlineData("", 1, 1)]
    [InlineData("c", 1, 1)]
    [InlineData("bc", 0, 0)]
    public void A_stop_should_warn_if_it_costs_the_quorum(string down, int staying, int warnings)
    {
        var quorum = Run("");

        quorum.WatchShutdown(View(down, "a"), staying);
        quorum.WatchShutdown(View(down, "a"), staying);

        Assert.Equal(warnings, _log.All.Count);
    }

    [Fact]
    public void A_replacement_should_be_announced_and_reported_if_it_is_stuck()
    {
        var (quorum, pending) = (Run("name = a"), View("c", "a") with { HasLearners = true });

        for (var second = 0; second < 60; second++)
            quorum.Watch(TimeSpan.FromSeconds(second), second < 30 ? pending : pending with { Former = [new("a"), new("c"), new("d")] });

        _log.ShouldBe("c is unreachable", "^INFO .* a learner takes its place", "^WARNING .* former voters a, c, d");
    }

    private static QuorumView View(string down, string? leader) => new([new("a"), new("b"), new("c")],
        [.. down.Select(id => new NodeId($"{id}"))], leader is null ? null : new NodeId(leader));

    private QuorumLog Run(string settings, params (int Seconds, string Down, string? Leader)[] phases)
    {
        var quorum = new QuorumLog(ConsensusSettings.Create(ConfigurationFactory
            .ParseString($"akka.consensus {{ node-id = a \n {settings} }}").WithFallback(Consensus.DefaultConfig())), _log,
            _ => Task.FromResult(_isBeingRemoved));
        foreach (var view in phases.SelectMany(phase => Enumerable.Repeat(View(phase.Down, phase.Leader), phase.Seconds)))
            quorum.Watch(_now += TimeSpan.FromSeconds(1), view);
        return quorum;
    }
}
