using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;
using static Akka.Consensus.Core.Tests.Locks.TableOfLocks;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>Lost locks, lock delays and revocations.</summary>
public sealed class LossSpec
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TableOfLocks _locks = new();

    [Fact(DisplayName = "A lost lock should not be granted until its delay ends")]
    public void A_lost_lock_should_be_kept_back()
    {
        var lost = _locks.Hold(1, Whole() with { Delay = Minute });
        var token = _locks.Table.GrantOf(lost)!.Token;
        var waiting = _locks.Wait(2, Whole());

        _locks.End(1);

        Assert.Empty(_locks.Served);
        Assert.Equal([new LockDelay(token, "x", Minute, _locks.Last)], _locks.Table.Delays);
        Assert.IsType<Denied>(_locks.Ask(3, Whole() with { Waits = false }).Answer);
        EndDelay(new FencingToken(token.Value + 1));
        Assert.Empty(_locks.Served);
        EndDelay(token);
        Assert.Equal([waiting], _locks.Served);
        Assert.Empty(_locks.Table.Delays);
    }

    [Fact(DisplayName = "A lock should have no delay after a normal release or a clean session close")]
    public void A_lock_that_is_given_back_should_not_be_kept_back()
    {
        _locks.Release(_locks.Hold(1, Whole() with { Delay = Minute }));
        _locks.Hold(2, Whole() with { Delay = Minute });
        _locks.End(2, isLost: false);

        _locks.Hold(3, Whole());
    }

    [Fact(DisplayName = "A lock held for too long should count as lost and be delayed like any lost lock")]
    public void A_lock_that_was_held_for_too_long_should_be_kept_back()
    {
        var held = _locks.Hold(1, Whole() with { Delay = Minute });
        var token = _locks.Table.GrantOf(held)!.Token;
        _locks.Wait(2, Whole());

        Assert.IsType<Released>(_locks.Table.Release(_locks.Next(), held.Session,
            new Release("x", held.Sequence, token) { IsLost = true }));

        Assert.Empty(_locks.Served);
        Assert.Equal([new LockDelay(token, "x", Minute, _locks.Last)], _locks.Table.Delays);
        Assert.Equal(LockEventKind.Lost, _locks.Table.Events[^1].Kind);
    }

    [Fact(DisplayName = "An owner whose lock is revoked should leave every queue, including as an upgrader")]
    public void An_owner_from_which_a_lock_is_taken_should_leave_every_line()
    {
        var part = _locks.Hold(1, Part(party: 3));
        _locks.Hold(1, Whole("y"));
        var reader = _locks.Hold(2, Part());
        var writer = _locks.Wait(4, Whole());
        var (all, other, anothers) = (_locks.Wait(1, Whole(party: 3)), _locks.Wait(1, Whole("y", party: 3)),
            _locks.Wait(1, Whole("y", party: 5)));

        _locks.Table.Revoke(_locks.Next(), new ForceRelease("x", _locks.Table.GrantOf(part)!.Token, "ops"));

        Assert.Equal([part, all, other], _locks.Table.Notices.Where(n => n.Answer == new Revoked("ops")).Select(n => n.Owner));
        Assert.Equal([anothers], _locks.Table.WaitingFor("y").Select(w => w.Owner));
        _locks.Release(reader);
        Assert.Equal([writer], _locks.Served);
    }

    [Fact(DisplayName = "A delayed lock without waiters should be removed when its delay ends")]
    public void A_name_that_was_kept_back_should_be_forgotten()
    {
        var token = _locks.Table.GrantOf(_locks.Hold(1, Whole() with { Delay = Minute }))!.Token;
        _locks.End(1);
        Assert.Equal(["x"], _locks.Table.Names);

        EndDelay(token);

        Assert.Empty(_locks.Table.Names);
    }

    [Fact(DisplayName = "Revoking by token should revoke re-entries and locks acquired together, and name the operator to the owner")]
    public void A_lock_should_be_taken_from_its_owner()
    {
        var both = _locks.Hold(1, Both("x", "y", party: 3));
        var again = _locks.Hold(1, Whole("x", party: 3));
        var waiting = _locks.Wait(2, Whole("y"));
        var token = _locks.Table.GrantOf(both)!.Token;
        Assert.IsType<NotHeld>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("x", new FencingToken(token.Value + 9), "ops")));
        Assert.IsType<NotHeld>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("z", token, "ops")));

        Assert.IsType<Released>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("x", token, "ops")));

        Assert.Equal([both, again], _locks.Table.Notices.Where(n => n.Answer == new Revoked("ops")).Select(n => n.Owner));
        Assert.Equal([waiting], _locks.Served);
        Assert.IsType<NotHeld>(_locks.Release(both));
    }

    [Theory(DisplayName = "A lock that was acquired several times should get the longest of its delays")]
    [InlineData(1, 10)]
    [InlineData(10, 1)]
    [InlineData(0, 10)]
    public void A_lock_of_several_acquires_should_be_kept_back_for_the_longest_delay(int first, int again)
    {
        _locks.Hold(1, Whole(party: 1) with { Delay = first * Minute });
        _locks.Hold(1, Whole(party: 1) with { Delay = again * Minute });

        _locks.End(1);

        Assert.Equal(10 * Minute, Assert.Single(_locks.Table.Delays).Duration);
    }

    [Fact(DisplayName = "A second loss during a delay should restart the delay, and the end of the first should not free the lock")]
    public void A_second_loss_should_begin_the_delay_anew()
    {
        _locks.Hold(1, Whole("x", party: 1) with { Delay = Minute });
        var both = _locks.Hold(1, Both("y", "x", party: 1) with { Delay = 2 * Minute });
        Assert.IsType<Released>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("y", _locks.Table.GrantOf(both)!.Token, "ops")));
        var first = _locks.Table.Delays.Single(d => d.Name == "x");

        _locks.End(1);
        var second = _locks.Table.Delays.Single(d => d.Name == "x");

        Assert.Equal(new LockDelay(first.Token, "x", 2 * Minute, _locks.Last), second);
        _locks.Table.EndDelay(_locks.Next(), new EndDelay(first.Token, first.At));
        Assert.Contains(second, _locks.Table.Delays);
        _locks.Table.EndDelay(_locks.Next(), new EndDelay(second.Token, second.At));
        Assert.DoesNotContain(second, _locks.Table.Delays);
    }

    [Fact(DisplayName = "An operator should end a delay with the lost token, and the first waiter should get the lock")]
    public void An_operator_should_end_a_delay()
    {
        var token = _locks.Table.GrantOf(_locks.Hold(1, Whole() with { Delay = Minute }))!.Token;
        _locks.Hold(2, Whole("y") with { Delay = Minute });
        var waiting = _locks.Wait(3, Whole());
        _locks.End(1);
        _locks.End(2);

        Assert.IsType<NotHeld>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("x", new FencingToken(token.Value + 1), "ops")));
        Assert.IsType<NotHeld>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("y", token, "ops")));
        Assert.Empty(_locks.Served);
        Assert.IsType<Released>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("x", token, "ops")));

        Assert.Equal([waiting], _locks.Served);
        Assert.Equal(["y"], _locks.Table.Delays.Select(d => d.Name));
        Assert.Contains(_locks.Table.Events, e => e is { Kind: LockEventKind.DelayEnded, Name: "x", Text: "ops" } && e.Token == token);
    }

    [Fact]
    public void A_grant_and_its_delay_should_each_end_only_by_their_own_request()
    {
        var token = _locks.Table.GrantOf(_locks.Hold(1, Whole() with { Delay = Minute }))!.Token;

        Assert.IsType<NotHeld>(End(ForceTarget.Delay));
        Assert.IsType<Released>(End(ForceTarget.Grant));
        Assert.IsType<NotHeld>(End(ForceTarget.Grant));
        Assert.Single(_locks.Table.Delays);
        Assert.IsType<Released>(End(ForceTarget.Delay));
        Assert.Empty(_locks.Table.Names);

        Answer End(ForceTarget target) => _locks.Table.Revoke(_locks.Next(), new ForceRelease("x", token, "ops") { Target = target });
    }

    [Fact(DisplayName = "In an entry before format 7, a second revocation should end the delay that the first has begun")]
    public void An_operator_should_free_a_lock_by_saying_so_again()
    {
        var token = _locks.Table.GrantOf(_locks.Hold(1, Whole() with { Delay = Minute }))!.Token;

        Assert.IsType<Released>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("x", token, "ops")));
        Assert.Single(_locks.Table.Delays);
        Assert.IsType<Released>(_locks.Table.Revoke(_locks.Next(), new ForceRelease("x", token, "ops")));

        Assert.Empty(_locks.Table.Delays);
        Assert.Empty(_locks.Table.Names);
    }

    private void EndDelay(FencingToken token) =>
        _locks.Table.EndDelay(_locks.Next(), new EndDelay(token, _locks.Table.Delays.FirstOrDefault(d => d.Token == token).At));
}
