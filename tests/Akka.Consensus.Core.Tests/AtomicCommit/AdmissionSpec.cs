using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>Which calls of a process begin an attempt, and when.</summary>
public sealed class AdmissionSpec
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private readonly Effects _effects = new();
    private readonly List<Ticket> _running = [];
    private readonly List<(Verdict Verdict, TimeSpan At)> _refused = [];
    private readonly List<ProbeDue> _probes = [];
    private Admission _admission = new(new CommitSettings());
    private TimeSpan _now;
    private long _calls;

    [Fact]
    public void Calls_for_a_busy_participant_should_wait_in_a_bounded_queue_and_delay_no_others()
    {
        _admission = new(new CommitSettings { MaxAttempts = 4, MaxWaitingCalls = 1 });
        var (first, second, _, other) = (Enter(30, "hot"), Enter(30, "a", "hot"), Enter(30, "b", "hot"), Enter(30, "b"));

        var refusal = Assert.Single(_refused).Verdict.Refusal!;
        Assert.Equal((AbortCause.Overloaded, 1), (refusal.Cause, refusal.Participant));
        Assert.Equal([first, other], _running);
        Commit(first);
        Assert.Equal([other, second], _running);
    }

    [Fact]
    public void Calls_that_end_in_any_way_should_leave_nothing()
    {
        _admission = new(new CommitSettings { MaxAttempts = 4 });
        var (first, cancelled, _) = (Enter(30, "a"), Enter(30, "a", "b"), Enter(1, "a", "c"));

        _admission.Leave(_now, cancelled, _effects);
        Pass(2);
        Miss(first);
        Pass(70);

        Assert.True(_admission.IsIdle);
        Assert.Empty(_running);
    }

    [Fact]
    public void An_attempt_that_stays_undecided_should_give_up_its_slot()
    {
        _admission = new(new CommitSettings { MaxAttempts = 4 });
        var (stuck, next) = (Enter(30, "a"), Enter(30, "a"));

        Pass(6);

        Assert.Equal([stuck, next], _running);
    }

    [Theory]
    [InlineData(3, 5, 50)]
    [InlineData(10, 5, 50)]
    [InlineData(10, 1, 50)]
    [InlineData(10, 0.5, 50)]
    [InlineData(3, 30, 200)]
    [InlineData(10, 30, 200)]
    public void An_overloaded_participant_should_keep_its_rate_and_the_rest_should_be_refused_on_arrival(int times, double timeout,
        int millisecondsEach)
    {
        var (each, counted) = (TimeSpan.FromMilliseconds(millisecondsEach), TimeSpan.FromSeconds(60));
        Serve(TimeSpan.FromSeconds((2 * timeout) + 10), each, arrivalsEach: times, timeout);
        _refused.Clear();

        var commits = Serve(counted, each, arrivalsEach: times, timeout);

        Assert.InRange(commits / (counted / each), 0.85, 1);
        Assert.InRange(_refused.Count(r => r.At == r.Verdict.Ticket.EnteredAt) / (double)_refused.Count, 0.9, 1);
    }

    [Fact]
    public void A_burst_that_can_just_finish_should_commit_even_after_a_cold_start()
    {
        for (var i = 0; i < 500; i++)
            Enter(30, "hot");
        Pass(4.5);

        var commits = Serve(TimeSpan.FromSeconds(26), TimeSpan.FromMilliseconds(50), arrivalsEach: 0, timeout: 0);

        Assert.Equal(500, commits);
    }

    [Fact]
    public void A_stall_should_begin_few_attempts_and_its_backlog_should_start_gradually()
    {
        Commit(Enter(60, "entity:account/ada"));
        for (var i = 0; i < 400; i++)
        {
            Enter(60, $"entity:account/{i}");
            Pass(0.1);
            if (_probes.Count > 0)
                Probed("entity:account/ada", hasResponded: false);
        }

        Assert.InRange(_running.Count, 50, 70);
        var (before, other) = (_running.Count, Enter(60, "entity:article/1"));
        _running.Take(before).ToList().ForEach(Commit);

        Assert.Contains(other, _running);
        Assert.InRange(_running.Count, 3, 40);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("z")]
    public void Calls_for_an_unresponsive_participant_should_not_fill_the_limit_of_its_partner(string partner)
    {
        _admission = new(new CommitSettings { MaxAttempts = 4, MaxWaitingCalls = 2 });
        Miss(Enter(30, "mute"));
        for (var i = 0; i < 3; i++)
            Enter(30, partner, "mute");

        var (first, second) = (Enter(30, partner), Enter(30, partner));

        Assert.Contains("mute, which does not respond", Assert.Single(_refused).Verdict.Refusal!.Reason, StringComparison.Ordinal);
        Assert.Equal([first], _running);
        Commit(first);
        Assert.Equal([second], _running);
    }

    [Fact]
    public void A_refusal_should_name_a_participant_that_is_not_suspected_and_prefer_the_busy_one()
    {
        _admission = new(new CommitSettings { MaxAttempts = 4, MaxWaitingCalls = 1 });
        Miss(Enter(30, "mute"));
        Array.ForEach(["mute", "hot", "hot"], name => Enter(30, name));

        Enter(30, "a", "hot");
        Enter(30, "a", "mute");
        Enter(30, "mute");

        Assert.Equal([1, 0, null], _refused.Select(refused => refused.Verdict.ToAsk));
    }

    [Fact]
    public void Refused_calls_should_ask_at_a_limited_rate()
    {
        for (var i = 0; i < 4000; i++)
            Enter(30, "hot");
        Assert.Equal(2048, _refused.Count(refused => refused.Verdict.ToAsk is not null));
        _refused.Clear();

        Pass(1);
        for (var i = 0; i < 3000; i++)
            Enter(30, "hot");

        Assert.Equal(256, _refused.Count(refused => refused.Verdict.ToAsk is not null));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    public void Participants_that_are_down_should_not_delay_the_others_of_their_type(int failuresPerSuccess)
    {
        for (var i = 0; i < 500; i++)
        {
            if (i % failuresPerSuccess == 0)
            {
                var healthy = Enter(30, "entity:account/up");
                Assert.Contains(healthy, _running);
                Commit(healthy);
            }

            Enter(30, $"entity:account/down-{i}");
            Pass(0.1);
            _running.Where(ticket => _now - ticket.AdmittedAt >= TimeSpan.FromSeconds(2)).ToList().ForEach(Miss);
            if (_probes.Count > 0)
                Probed("entity:account/up", hasResponded: true);
        }
    }

    [Fact]
    public void Five_calls_a_second_for_a_blocked_key_should_not_delay_those_for_other_keys()
    {
        for (var i = 0; i < 200; i++)
        {
            Assert.Contains(Enter(60, "shop"), _running);
            Pass(0.2);
        }
    }

    [Fact]
    public void Calls_for_an_unresponsive_participant_should_share_one_probe_and_take_no_slot_of_its_partner()
    {
        Miss(Enter(30, "a", "mute"));
        var waiting = Enumerable.Range(0, 100).Select(_ => Enter(30, "a", "mute")).ToList();
        Probed("a", hasResponded: true);

        Assert.Equal([Enter(30, "a")], _running);
        Assert.Equal("mute", Assert.Single(_probes).Participant);
        Commit(_running[0]);
        Probed("mute", hasResponded: true);
        Assert.Equal(waiting[0], _running[0]);
    }

    [Fact]
    public void A_fault_should_end_the_waiting_calls_and_be_checked_again_for_later_ones()
    {
        Miss(Enter(30, "broken"));
        Enter(30, "broken");

        Probed("broken", hasResponded: false, new ParticipantFault("broken", "cannot recover."));
        var later = Enter(30, "broken");
        Pass(1);

        Assert.Equal("The participant broken cannot recover.", Assert.Single(_refused).Verdict.Refusal!.Reason);
        Assert.Empty(_probes);
        Pass(5);
        Probed("broken", hasResponded: true);
        Assert.Equal([later], _running);
    }

    [Fact]
    public void A_call_that_resolves_a_failure_should_wait_for_the_repair()
    {
        var execution = new Execution(new RequestTag(1, 0, 0, IsRepeatable: true), TimeSpan.MaxValue, new CommitSettings());
        execution.OnAbort(_now, new Abort(AbortCause.Failed, 0, "why"));
        Miss(Enter(30, "broken"));
        _admission.Enter(_now, execution.NewTicket(["broken"]), _effects);
        Collect();

        Probed("broken", hasResponded: false, new ParticipantFault("broken", "cannot recover."));
        Pass(6);
        Probed("broken", hasResponded: true);

        Assert.Empty(_refused);
        Assert.Single(_running);
    }

    /// <summary>One participant commits its attempts in order. An attempt that runs out of time has cost it as much as a commit.</summary>
    /// <returns>The commits.</returns>
    private int Serve(TimeSpan time, TimeSpan each, int arrivalsEach, double timeout)
    {
        var (commits, wasted) = (0, 0);
        for (var end = _now + time; _now < end;)
        {
            for (var i = 0; i < arrivalsEach; i++)
                Enter(timeout, "hot");
            Pass(each.TotalSeconds);
            var late = _running.FindAll(ticket => ticket.Deadline < _now);
            late.ForEach(Miss);
            wasted += late.Count;
            while (_probes.Count > 0)
                Probed("hot", hasResponded: true);
            if (wasted > 0)
            {
                wasted--;
            }
            else if (_running is [var first, ..])
            {
                Commit(first);
                commits++;
            }
        }

        return commits;
    }

    private Ticket Enter(double timeout, params string[] participants)
    {
        var ticket = new Ticket([.. participants], ++_calls, _now + TimeSpan.FromSeconds(timeout)) { IsRepeatable = true };
        _admission.Enter(_now, ticket, _effects);
        Collect();
        return ticket;
    }

    private void Commit(Ticket ticket) => Finish(ticket, new Outcome(0, Decision.Commit, Reason: null));

    private void Miss(Ticket ticket) => Finish(ticket, new Outcome(0, Decision.Abort, Abort.NoVote + ticket.Participants[0]));

    private void Finish(Ticket ticket, Outcome outcome)
    {
        _running.Remove(ticket);
        var attempt = new Transaction(new("t"), 1, CommitProtocol.TwoPhase, new("n1"), ticket.Participants, [], 1);
        _admission.Finish(_now, ticket, attempt, outcome, _effects);
        Collect();
    }

    private void Probed(string participant, bool hasResponded, ParticipantFault? fault = null)
    {
        var probe = _probes.First(due => due.Participant == participant);
        _probes.Remove(probe);
        _admission.Probed(_now, probe, hasResponded, fault, _effects);
        Collect();
    }

    private void Pass(double seconds)
    {
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end;)
        {
            _admission.Tick(_now += Step, _effects);
            Collect();
        }
    }

    private void Collect()
    {
        foreach (var effect in _effects.Items)
        {
            if (effect.Outcome is Verdict { Refusal: null } admitted)
                _running.Add(admitted.Ticket);
            else if (effect.Outcome is Verdict refused)
                _refused.Add((refused, _now));
            else
                _probes.Add(Assert.IsType<ProbeDue>(effect.Outcome));
        }

        _effects.Clear();
    }
}
