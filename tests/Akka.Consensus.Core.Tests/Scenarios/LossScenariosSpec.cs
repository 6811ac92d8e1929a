using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Scenarios;

/// <summary>When a client loses a held or requested lock, and when it does not.</summary>
public sealed class LossScenariosSpec
{
    private readonly ClientAndGroup _scene = new();

    [Fact(DisplayName = "A keep-alive acknowledged after the deadline should not renew the session or hide the loss")]
    public void A_loss_should_be_told_before_a_late_renewal()
    {
        Hold();
        _scene.Pass(1);
        var alive = _scene.KeepAlives.Last();

        // The answer waits in the mailbox of a paused process. On resume, it is handled before the next tick.
        _scene.StandStill(10);
        _scene.Deliver(new KeepAliveAnswer(alive.Session, alive.Number));

        Assert.Equal([new Lost(1, LossReason.SessionEnded)], _scene.Told);
        Assert.Null(_scene.Session);
    }

    [Fact(DisplayName = "An unanswered keep-alive should not lose the session if a later one is answered")]
    public void One_failed_keep_alive_should_not_be_a_loss()
    {
        Hold();
        _scene.Pass(1);
        Assert.Single(_scene.KeepAlives);

        for (var second = 0; second < 30; second++)
        {
            // Only every third keep-alive is answered.
            _scene.Pass(0.4);
            _scene.Pass(0.4);
            var third = _scene.KeepAlives.Last();
            _scene.Deliver(new KeepAliveAnswer(third.Session, third.Number));
            _scene.Pass(1);
        }

        Assert.Empty(_scene.Told);
        Assert.NotNull(_scene.Session);
    }

    [Theory(DisplayName = "A waiter whose session expires should fail, by the group's notice or its own clock, and never be granted")]
    [InlineData(true)]
    [InlineData(false)]
    public void A_waiter_whose_session_expired_should_never_be_granted(bool isTold)
    {
        var (holder, token) = _scene.HoldByAnother();
        _scene.Acquire(1);
        _scene.Stabilize();
        var session = _scene.Session!.Value;
        Assert.Equal(1, _scene.Table.Locks.View(null, "").Single().Waiting);

        _scene.Choose(new ExpireSession(session));
        if (!isTold)
        {
            _scene.Answered.Clear();
            _scene.StandStill(10);
            _scene.Pass(0);
        }

        _scene.Deliver();

        Assert.Equal([new NotAcquired(1, AcquireFailure.SessionLost)], _scene.Told);
        _scene.Choose(new SessionRequest(holder, 2, 1, new Release(ClientAndGroup.Name, 1, token)));
        Assert.Empty(_scene.Answered);
        Assert.Empty(_scene.Table.Locks.View(null, ""));
    }

    private void Hold()
    {
        _scene.Acquire(1);
        _scene.Stabilize();
        Assert.IsType<Acquired>(Assert.Single(_scene.Told));
        _scene.Told.Clear();
    }
}
