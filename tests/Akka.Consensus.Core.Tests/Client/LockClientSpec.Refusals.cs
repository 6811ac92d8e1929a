using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Client;

// How the client handles requests that the group, or the client itself, refuses.
public sealed partial class LockClientSpec
{
    [Fact]
    public void What_was_refused_should_be_asked_again_after_a_wait_and_of_the_same_node()
    {
        Open();
        Acquire(1);
        Clear();

        Receive(new Overloaded(Taken: 0));
        Acquire(2);
        Pass(0.04);
        Assert.Empty(Requests());

        Pass(0.07);
        Assert.Equal([1L, 2L], Requests().Select(r => r.Sequence));
        Assert.Equal(RoleAddress.Proposer(Node.Node), _effects.Items.First(e => e.Message is ClientCommands).To);
    }

    [Fact]
    public void A_wait_that_ends_while_the_group_is_overloaded_should_end_with_that_reason()
    {
        Open();
        _client.Acquire(_now, 1, new Acquire("x", Waits: true), new AcquireTerms { Timeout = TimeSpan.FromSeconds(1) }, _effects);
        Receive(new Overloaded(Taken: 0));
        Clear();

        Pass(1.01);

        Assert.Equal([new NotAcquired(1, AcquireFailure.Overloaded) { Unresolved = new RequestId(Session, 1) }], Told());
    }

    [Fact]
    public void A_session_that_was_refused_should_be_asked_for_again_after_a_wait()
    {
        Acquire(1);
        var nonce = Commands().OfType<OpenSession>().Single().Nonce;
        Clear();

        Receive(new SessionRefused(nonce, TableLimit.Sessions));
        Assert.Empty(Commands());

        Pass(0.11);
        Assert.Equal(nonce + 1, Assert.IsType<OpenSession>(Assert.Single(Commands())).Nonce);
    }

    [Fact]
    public void More_acquires_than_a_client_may_have_should_be_refused_until_one_ends()
    {
        Open();
        Acquire(1);
        Acquire(2);
        Acquire(3);
        Clear();

        Acquire(4);
        Assert.Equal([new NotAcquired(4, AcquireFailure.TooManyHere)], Told());
        Receive(Answer(3, new Denied("other")));
        Clear();

        Acquire(5);
        Assert.Empty(Told());
        Assert.Equal(4, Assert.Single(Requests()).Sequence);
    }

    [Fact]
    public void More_questions_than_a_client_may_have_should_be_refused()
    {
        for (var query = 1; query <= 3; query++)
            _client.QueryStatus(_now, query, TimeSpan.FromSeconds(1), _effects);

        Assert.Equal([new NotAsked(3)], Told());
    }

    [Fact]
    public void An_acquire_that_the_group_refuses_should_end_with_that_reason()
    {
        Open();
        Acquire(1);
        Clear();

        Receive(Answer(1, new TooManyRequests(TableLimit.BytesOfSession)));

        Assert.Equal([new NotAcquired(1, AcquireFailure.TooManyInGroup) { Limit = TableLimit.BytesOfSession }], Told());
    }

    [Fact(DisplayName = "An acquire that gets no session because of a limit should report which limit was reached")]
    public void Who_gets_no_session_should_be_told_the_limit()
    {
        _client.Acquire(_now, 1, new Acquire("x", true), new AcquireTerms { Timeout = TimeSpan.FromSeconds(1) }, _effects);
        _client.Flush(_now, _effects);
        var nonce = Commands().OfType<OpenSession>().Single().Nonce;
        Clear();
        Receive(new SessionRefused(nonce, TableLimit.SessionsOfClient));

        Pass(1);
        Tick();

        Assert.Equal([new NotAcquired(1, AcquireFailure.TooManySessions) { Limit = TableLimit.SessionsOfClient }], Told());
    }

    [Fact(DisplayName = "A request from a non-operator should fail with NotPermitted and not block later requests")]
    public void Who_is_no_operator_should_be_told_so()
    {
        Open();
        _client.Revoke(_now, 1, new EndSession(new SessionId(3), "me"), TimeSpan.FromSeconds(1), _effects);
        _client.Flush(_now, _effects);
        var sent = Requests().Last();
        Clear();

        Receive(new NotPermitted(Session, sent.Sequence));

        Assert.Equal([new NotAcquired(1, AcquireFailure.NotPermitted)], Told());
        Acquire(2);
        Assert.Equal(sent.Sequence, Requests().Last().Acknowledged);
    }
}
