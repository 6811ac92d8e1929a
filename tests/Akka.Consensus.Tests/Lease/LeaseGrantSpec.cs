using Akka.Consensus.Actors;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Lease;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Tests.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Lease;

/// <summary>One grant of a lease, on a session whose deadline is set manually.</summary>
public sealed class LeaseGrantSpec : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly SessionLease _session = new(new SessionId(1), Clock.Now + Hour, Clock.Now + Hour);
    private readonly Losses _told = new();
    private readonly LeaseGrant _grant;

    public LeaseGrantSpec()
    {
        var handle = Handles.Of(_session);
        _session.Add(handle);
        _grant = new LeaseGrant(handle, _told.Add);
    }

    [Fact(DisplayName = "A lease should be held until its deadline, even if suspended, and then end without any notification")]
    public void A_lease_should_be_held_until_its_deadline()
    {
        Assert.True(_grant.IsHeld);
        _session.Extend(Clock.Now + Hour, Clock.Now - Hour);
        Assert.True(_grant.IsHeld);

        _session.Extend(Clock.Now - Hour, Clock.Now - Hour);

        Assert.False(_grant.IsHeld);
        Assert.False(_grant.TryRelease());
    }

    [Fact(DisplayName = "A loss before Watch should be reported when Watch is called, once and with the reason")]
    public async Task A_loss_before_anybody_watches_should_be_told()
    {
        var reason = new InvalidOperationException("the reason");
        _session.Lose();

        _grant.Watch(reason, failure => Assert.Fail(failure.Message));
        _grant.Watch(reason, failure => Assert.Fail(failure.Message));

        Assert.Same(reason, await _told.FirstAsync());
        Assert.Equal(1, _told.Count);
    }

    [Theory(DisplayName = "A loss that may have overtaken the grant should be reported again, unless the holder has reacted to it")]
    [InlineData("nothing", 2)]
    [InlineData("release", 1)]
    [InlineData("acquire", 1)]
    public async Task An_early_loss_should_be_told_again(string reaction, int times)
    {
        _grant.Watch(new InvalidOperationException(), failure => Assert.Fail(failure.Message));
        _grant.RepeatUnansweredLoss(); // nothing is lost yet
        _session.Lose();
        await _told.FirstAsync();

        Assert.False(reaction == "release" ? _grant.TryRelease() : reaction == "acquire" && _grant.TryTell(null));
        _grant.RepeatUnansweredLoss();

        Assert.Equal(times, _told.Count);
    }

    [Fact(DisplayName = "A released lease should not be reported as lost, nor be released twice")]
    public void What_was_given_back_should_not_be_told_as_lost()
    {
        Assert.True(_grant.TryRelease());
        Assert.False(_grant.TryRelease());
        Assert.False(_grant.IsHeld);

        _session.Lose();
        _grant.Watch(new InvalidOperationException(), failure => Assert.Fail(failure.Message));

        Assert.Equal(0, _told.Count);
    }

    [Fact(DisplayName = "A repeated acquire should get the loss callback if it precedes the loss, and fail if it follows it")]
    public async Task Who_acquires_again_should_be_told_of_the_loss_or_that_nothing_is_held()
    {
        var (second, third) = (new Losses(), new Losses());
        Assert.True(_grant.TryTell(second.Add));
        Assert.True(_grant.TryTell(null)); // keeps the current callback

        _grant.Watch(new InvalidOperationException(), failure => Assert.Fail(failure.Message));
        _session.Lose();
        await second.FirstAsync();

        Assert.False(_grant.TryTell(third.Add));
        Assert.Equal((0, 1, 0), (_told.Count, second.Count, third.Count));
    }

    [Fact(DisplayName = "A repeated acquire that races with the loss should either get the loss callback or fail")]
    public async Task Who_acquires_again_at_the_moment_of_the_loss_should_be_told()
    {
        const int Rounds = 1_000;
        for (var i = 0; i < Rounds; i++)
        {
            using var session = new SessionLease(new SessionId(1), Clock.Now + Hour, Clock.Now + Hour);
            var handle = Handles.Of(session);
            session.Add(handle);
            var grant = new LeaseGrant(handle, null);
            grant.Watch(new InvalidOperationException(), failure => Assert.Fail(failure.Message));
            var losing = Task.Run(() => session.Lose());

            Losses? accepted = null;
            for (var next = new Losses(); grant.TryTell(next.Add); next = new Losses())
                accepted = next;

            await losing;
            if (accepted is not null)
                await accepted.FirstAsync();
        }
    }

    public void Dispose() => _session.Dispose();
}
