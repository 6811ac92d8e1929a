using Akka.Configuration;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>The log of the voter a of a, b and c, in virtual time. A capital letter is a voter that announces its stop.</summary>
public sealed class QuorumLogSpec
{
    private readonly RecordedLog _log = new();
    private TimeSpan _now;
    private bool _isBeingRemoved;

    [Fact]
    public void An_outage_should_be_logged_once_however_long_it_lasts()
    {
        Run("", (30, "", "b"), (3600, "bc", null), (1, "c", null), (3600, "c", "a"));

        _log.ShouldBe("^WARNING The voter b is unreachable", "^WARNING The voter c", "^ERROR The quorum is lost.* Start b, c",
            "^INFO The voter b is reachable", "^INFO The quorum is available again after 3602 s");
    }

    [Theory]
    [InlineData(30, "^WARNING The quorum is lost.* expected")]
    [InlineData(0, "^ERROR There is no quorum.* Start b, c")]
    public void The_removal_of_the_library_should_explain_only_a_quorum_that_was_there(int secondsWithQuorum, string line)
    {
        _isBeingRemoved = true;

        Run("", (secondsWithQuorum, "", "b"), (60, "bc", null));

        Assert.Matches(line, _log.All.Last());
    }

    [Theory]
    [InlineData(false, "^ERROR The quorum is lost.* Start b, c")]
    [InlineData(true, "^WARNING The quorum is lost.* expected")]
    public void A_quorum_should_count_as_lost_even_if_its_leader_led_only_between_two_ticks(bool isBeingRemoved, string line)
    {
        _isBeingRemoved = isBeingRemoved;

        Run("", (1, "", null), (60, "bc", null));

        Assert.Matches(line, _log.All.Last());
    }

    [Fact]
    public void A_group_with_seats_should_need_replicas_and_no_particular_voter()
    {
        Run("in-database = on, name = seat-0, voters = 5", (60, "", "b"), (60, "bc", null));

        _log.ShouldBe("^WARNING The voter b is unreachable", "^WARNING The voter c", "^ERROR The quorum is lost.* takes their place");
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(30, 1)]
    public void A_learner_should_have_time_to_learn_of_a_change_of_voters(int silentSeconds, int errors)
    {
        var (quorum, single) = (Run("in-database = on, name = seat-1"), new QuorumView([new("b")], [], new NodeId("b")));

        quorum.Watch(_now, single);
        for (var second = 0; second < silentSeconds; second++)
            quorum.Watch(_now += TimeSpan.FromSeconds(1), single with { Unreachable = single.Voters, Leader = null });

        Assert.Equal(errors, _log.Errors.Count());
    }

    [Fact]
    public void A_start_and_an_election_should_not_be_logged()
    {
        Run("", (8, "bc", null), (5, "", "b"), (2, "b", null), (60, "", "a"));

        Assert.Empty(_log.All);
    }

    [Theory]
    [InlineData("b")]
    [InlineData(null)]
    public void A_starting_node_should_have_time_for_its_second_connection(string? leader)
    {
        Run("", (1, "bc", null), (10, "c", leader), (60, "", "b"));

        Assert.Empty(_log.All);
    }

    [Fact]
    public void A_restarted_voter_should_have_time_to_finish_its_start()
    {
        Run("", (30, "", "b"), (30, "Cc", "b"), (1, "", "b"), (10, "c", "b"), (60, "", "b"));

        _log.ShouldBe("^INFO The voter c has shut down");
    }

    [Theory]
    [InlineData("C", "c")]
    [InlineData("c", "Cc")]
    public void A_stop_should_count_if_it_is_known_only_before_or_only_after_the_last_response(string first, string then)
    {
        Run("", (30, "", "b"), (1, first, "b"), (100, then, "b"));

        _log.ShouldBe("^INFO The voter c has shut down");
    }

    [Theory]
    [InlineData(0, 120)]
    [InlineData(1, 20)]
    [InlineData(20, 3)]
    public void A_voter_that_stays_down_or_crashes_after_its_restart_should_cause_a_warning(int secondsUp, int secondsDown)
    {
        Run("", (30, "", "b"), (1, "Cc", "b"), (secondsUp, "", "b"), (secondsDown, "c", "b"));

        _log.ShouldBe("^INFO The voter c has shut down", "^WARNING The voter c is unreachable");
    }

    [Theory]
    [InlineData("", true, 0)]
    [InlineData("", false, 1)]
    [InlineData("c", true, 1)]
    public void A_stopping_node_should_ignore_connections_that_close_after_its_exit(string downBefore, bool hasExited, int warnings)
    {
        var quorum = Run("", (2, downBefore, "b"));

        ShutDown(quorum, hasExited, downBefore, "c", "c");

        Assert.Equal(warnings, _log.All.Count());
    }

    [Theory]
    [InlineData("b")]
    [InlineData("c")]
    public void A_stopping_node_should_not_warn_if_its_first_view_after_the_exit_lacks_a_voter(string closed)
    {
        var quorum = Run("", (30, "", "b"));

        ShutDown(quorum, hasExited: false, "");
        ShutDown(quorum, hasExited: true, closed, closed, "bc");

        Assert.Empty(_log.All);
    }

    [Fact]
    public void A_stopping_node_should_not_warn_of_voters_that_respond_late()
    {
        ShutDown(Run("", (30, "", "b")), hasExited: false, "c", "", "b", "c", "");

        Assert.Empty(_log.All);
    }

    [Fact]
    public void A_stopping_node_should_warn_immediately_of_a_voter_that_has_just_shut_down()
    {
        ShutDown(Run("", (30, "", "b")), hasExited: true, "Cc");

        _log.ShouldBe("^WARNING The group loses its quorum.* 1 of 3 voters");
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

        for (var second = 0; second < 3; second++)
            quorum.WatchShutdown(TimeSpan.FromSeconds(second), View(down, "a"), staying);

        Assert.Equal(warnings, _log.All.Count());
    }

    [Fact]
    public void A_replacement_should_be_announced_and_reported_if_it_is_stuck()
    {
        var (quorum, pending) = (Run("name = a", (30, "", "a")), View("c", "a") with { HasLearners = true });

        for (var second = 0; second < 60; second++)
            quorum.Watch(_now += TimeSpan.FromSeconds(1), second < 30 ? pending : pending with { Former = [new("a"), new("c"), new("d")] });

        _log.ShouldBe("c is unreachable", "^INFO .* a learner takes its place", "^WARNING .* former voters a, c, d");
    }

    [Fact(DisplayName = "A node that waits to be added should suggest recovery once, and only after a long wait")]
    public void Recovery_should_be_suggested_only_after_a_long_wait()
    {
        var quorum = Run("name = a");

        for (var second = 0; second < 20; second++)
            quorum.WatchWait(TimeSpan.FromSeconds(second), Bootstrap.WaitsToBeAdded);
        Assert.DoesNotContain("recover", Assert.Single(_log.All), StringComparison.Ordinal);

        for (var second = 20; second < 200; second++)
            quorum.WatchWait(TimeSpan.FromSeconds(second), Bootstrap.WaitsToBeAdded);
        Assert.Single(_log.All, line => line.Contains("recover --help", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Bootstrap.RemembersGroup, "restore a backup")]
    [InlineData(Bootstrap.LacksNames, "BootstrapNodes")]
    public void A_node_that_may_not_bootstrap_should_warn_once(string reason, string remedy)
    {
        var quorum = Run("name = a");

        for (var second = 0; second < 200; second++)
            quorum.WatchWait(TimeSpan.FromSeconds(second), reason);

        _log.ShouldBe("in no group yet", $"waited 30 s for its group.*{remedy}");
    }

    [Fact]
    public void Each_reason_for_a_wait_should_be_logged_once_if_it_lasts()
    {
        var quorum = Run("name = a");

        foreach (var reason in "aaaabaaaacccc")
            quorum.WatchWait(_now += TimeSpan.FromSeconds(1), $"{reason}");

        _log.ShouldBe("yet. a$", "yet. c$");
    }

    private static QuorumView View(string down, string? leader) => new([new("a"), new("b"), new("c")],
        [.. down.Where(char.IsLower).Select(id => new NodeId($"{id}"))], leader is null ? null : new NodeId(leader))
    {
        Stopped = [.. down.Where(char.IsUpper).Select(id => new NodeId($"{char.ToLowerInvariant(id)}"))],
    };

    private void ShutDown(QuorumLog quorum, bool hasExited, params string[] downInEachSecond)
    {
        foreach (var view in downInEachSecond.Select(down => View(down, "b") with { HasExited = hasExited }))
            quorum.WatchShutdown(_now += TimeSpan.FromSeconds(1), view, staying: view.Reachable - 1);
    }

    private QuorumLog Run(string settings, params (int Seconds, string Down, string? Leader)[] phases)
    {
        var quorum = new QuorumLog(ConsensusSettings.Create(ConfigurationFactory
            .ParseString($"akka.consensus {{ node-id = a, data-dir = unused \n {settings} }}").WithFallback(Consensus.DefaultConfig())),
            _log, _ => Task.FromResult(_isBeingRemoved));
        foreach (var view in phases.SelectMany(phase => Enumerable.Repeat(View(phase.Down, phase.Leader), phase.Seconds)))
            quorum.Watch(_now += TimeSpan.FromSeconds(1), view);
        return quorum;
    }
}
