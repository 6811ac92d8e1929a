using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>Several attempts of one request at one participant.</summary>
public sealed class RepeatedAttemptsSpec
{
    private static readonly CommitSettings Settings = new() { MinReceiptBytes = 0 };
    private static readonly RoleAddress Voter = new(Role.Coordinator, "n1");
    private static readonly RequestTag Tag = new(1, 0, 0, IsRepeatable: true) { Barriers = [0] };

    private readonly Effects _effects = new();
    private ParticipantRole _role = new("p1", Settings, isOneJournal: false);
    private TimeSpan _now;
    private long _serial;

    private VoteDetail LastVote => _effects.Items.Select(effect => effect.Message).OfType<Voted>().Last().Detail!;

    [Fact]
    public void A_lookup_should_get_no_answer_while_an_attempt_has_not_voted()
    {
        Begin(Tag);

        RaiseBarrier(seed: 1);

        Assert.DoesNotContain(_effects.Items, effect => effect.Message is ReceiptReport);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_barrier_should_outlast_a_restart_and_admit_only_an_attempt_with_its_token(bool isFromCheckpoint)
    {
        RaiseBarrier(seed: 1);
        Restart(isFromCheckpoint);

        Assert.False(HasRun(Begin(Tag)));
        Assert.True(HasRun(Begin(Tag with { Barriers = [LastVote.Barrier] })));
    }

    [Fact]
    public void A_late_duplicate_of_a_lookup_should_not_restore_its_token()
    {
        RaiseBarrier(seed: 1);
        Begin(Tag);
        var informed = Tag with { Barriers = [LastVote.Barrier] };

        RaiseBarrier(seed: 2);
        RaiseBarrier(seed: 1);

        Assert.False(HasRun(Begin(informed)));
    }

    [Fact]
    public void A_barrier_should_expire_and_should_not_stop_a_caller_that_cannot_learn_its_token()
    {
        RaiseBarrier(seed: 1);
        Assert.True(HasRun(Begin(Tag with { Barriers = [] })));

        _now += 2 * Settings.IdRetention;
        Begin(Tag with { Key = 2 });

        Assert.Empty(_role.CreateCheckpoint().Barriers);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_duplicate_should_wait_until_an_aborted_attempt_is_undone(bool hasVoted, bool isConfirmed)
    {
        var (first, second) = (Begin(Tag), Begin(Tag));
        if (hasVoted)
            _role.Answer(_now, first.Id, Vote.Yes, reason: null, _effects);

        _role.Receive(_now, Voter, new Decide(first, Decision.Abort), _effects);
        Assert.False(HasRun(second));

        if (isConfirmed)
            _role.Finish(first.Id, _effects);
        _role.Tick(isConfirmed ? _now : _now + Settings.Patience, _effects);
        Assert.True(HasRun(second));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_duplicate_should_also_wait_for_the_undo_after_a_restart(bool isFromCheckpoint)
    {
        var first = Begin(Tag);
        _role.Answer(_now, first.Id, Vote.Yes, reason: null, _effects);
        _role.Receive(_now, Voter, new Decide(first, Decision.Abort), _effects);
        Restart(isFromCheckpoint);
        _role.Start(_now, _effects);

        var second = Begin(Tag);
        _role.Tick(_now, _effects);
        Assert.False(HasRun(second));

        _role.Finish(first.Id, _effects);
        _role.Tick(_now, _effects);
        Assert.True(HasRun(second));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_correction_of_the_wall_clock_should_expire_no_id(bool isRestarted)
    {
        Commit(Tag);
        _role.Receive(default, default, new WallClockChanged(TimeSpan.FromHours(1)), _effects);
        Commit(Tag with { Key = 2 });
        if (isRestarted)
            Restart(isFromCheckpoint: false, TimeSpan.FromHours(1));
        Commit(Tag with { Key = 3 });

        Assert.False(HasRun(Begin(Tag)));
        Assert.False(HasRun(Begin(Tag with { Key = 2 })));
    }

    [Fact]
    public void A_timeout_should_name_the_conflict_that_has_used_up_the_time()
    {
        var execution = new Execution(Tag with { IsRepeatable = false }, Settings.Patience, Settings);
        execution.Start(TimeSpan.Zero);
        execution.OnOutcome(TimeSpan.Zero, Begin(Tag),
            new Outcome(1, Decision.Abort, "the seat is reserved") { Details = [new VoteDetail(0, AbortCause.Conflict, null, 0)] });

        var last = execution.OnAbort(Settings.Patience, new Abort(AbortCause.Timeout, 0, $"{Abort.NoVote}p1"));

        Assert.EndsWith("the seat is reserved", Assert.IsType<Step.Aborted>(last).Abort.Reason, StringComparison.Ordinal);
    }

    private bool HasRun(Transaction attempt) => _effects.Items.Any(effect => (effect.Outcome as PrepareBranch)?.Transaction == attempt);

    private void RaiseBarrier(long seed) =>
        _role.Receive(_now += Settings.RetryInterval, Voter, new ReceiptQuery(new ClientId("c"), seed, Tag.Key, true, seed), _effects);

    private Transaction Begin(RequestTag request)
    {
        var attempt = new Transaction(new TransactionId($"t{++_serial}"), 1, CommitProtocol.TwoPhase, Voter.Node, ["p1"], [], _serial);
        _role.Receive(_now, Voter, new Prepare(attempt, Operation.None, request), _effects);
        return attempt;
    }

    private void Commit(RequestTag request)
    {
        var attempt = Begin(request);
        _role.Answer(_now, attempt.Id, Vote.Yes, reason: null, _effects);
        _role.Receive(_now, Voter, new Decide(attempt, Decision.Commit), _effects);
    }

    private void Restart(bool isFromCheckpoint, TimeSpan wallClockOffset = default)
    {
        var events = isFromCheckpoint ? [_role.CreateCheckpoint()] : _effects.Items.Select(effect => effect.Event).OfType<IEvent>();
        _role = new ParticipantRole("p1", Settings, isOneJournal: false) { WallClockOffset = wallClockOffset };
        foreach (var stored in events)
            _role.Recover(stored);
    }
}
