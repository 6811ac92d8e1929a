using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Members;
using Xunit;
using Vote = Akka.Consensus.Core.AtomicCommit.Vote;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>Work that a voter puts off or leaves out under load, and the limits of that.</summary>
public sealed class DeferredWorkSpec
{
    private static readonly CommitSettings Settings = new();
    private static readonly NodeId[] Nodes = [new("n1"), new("n2"), new("n3")];

    private readonly Effects _effects = new();

    [Fact]
    public void A_forget_should_wait_for_a_second_even_while_commits_go_on()
    {
        var (forgets, second) = (new DeferredForgets(Settings), TimeSpan.FromSeconds(1));
        forgets.Add(TimeSpan.Zero, "idle", new TransactionId("first"));
        forgets.Add(second / 2, "busy", new TransactionId("second"));

        forgets.Send(second - TimeSpan.FromTicks(1), _effects);
        Assert.Empty(_effects.Items);
        forgets.Send(second, _effects);

        Assert.Equal("idle", Assert.Single(_effects.Items).To.Name);
        Assert.True(second < Settings.ForgetWait);
    }

    [Fact(DisplayName = "One attempt should probe all acceptors, and all should if that gets no answer")]
    public void One_attempt_should_probe()
    {
        var (fastest, interval) = (new FastestQuorum(Settings), Settings.RetryInterval);
        fastest.Record(TimeSpan.Zero, Nodes[..2]);

        var used = new[] { TimeSpan.Zero, interval, interval, 2 * interval, 2 * interval }
            .Select(now => fastest.Reserves(now, New(1)).Others(New(1)).Count());

        Assert.Equal([2, 3, 2, 3, 3], used);
    }

    [Fact(DisplayName = "Ended transactions should share the row that forgets their votes, and a crash before it should lose no outcome")]
    public void Ends_should_share_a_row()
    {
        var (votes, recovered) = (new VoteState(Settings), new VoteState(Settings));
        foreach (var transaction in Enumerable.Range(1, 3).Select(New))
        {
            votes.Register(transaction, _effects);
            votes.Vote(Ballot.Zero, [new(VoteValue.InstanceOf(transaction, "a"), VoteValue.Of(Vote.Yes, null))], _effects);
            votes.End(transaction, new(VoteValue.NameOf(transaction), transaction.SerialNumber, Decision.Commit, null), _effects);
        }

        foreach (var effect in _effects.Items)
            recovered.Recover(effect.Event!);
        _effects.Clear();
        votes.DropEnded(_effects);

        Assert.Equal(3, recovered.EndedCount);
        recovered.Recover(Assert.Single(_effects.Items).Event!);
        Assert.All([votes, recovered], state => Assert.Equal((0, 0), (state.Open.Count, state.Count)));
    }

    [Fact(DisplayName = "A vote that arrives between an end and the drop of its votes should not make the acceptor promise as if new")]
    public void A_late_vote_should_not_hide_the_drop()
    {
        var (acceptor, transaction) = (new AcceptorRole(Nodes[0], Settings), New(1) with { Participants = ["a", "b", "c"] });
        var (leader, instance) = (new RoleAddress(Role.Coordinator, "n1"), VoteValue.InstanceOf(transaction, "b"));
        acceptor.Receive(default, RoleAddress.Acceptor(Nodes[0]), new VotingStatus(IsAdmitted: true), _effects);
        var accept = new Core.SinglePaxos.Accept(new Ballot(5, Nodes[0]), [new(instance, VoteValue.Of(Vote.Yes, null))]);
        acceptor.Receive(default, leader, new AcceptVotes(transaction, accept), _effects);
        acceptor.Receive(default, leader, new ForgetVotes(transaction, Decision: null, Reason: null), _effects);
        acceptor.Receive(default, new RoleAddress(Role.Participant, "a"), new ProposeVote(transaction, Vote.Yes, Reason: null), _effects);
        acceptor.Tick(default, _effects);
        _effects.Clear();

        acceptor.Receive(default, leader, new PrepareVotes(transaction, new(new Ballot(2, Nodes[1]), [instance])), _effects);

        Assert.IsType<Unknown>(Assert.Single(_effects.Items, effect => effect.Message is not null).Message);
    }

    [Fact(DisplayName = "A copy of a transaction with another id or nonce should have its own name")]
    public void A_copy_should_not_keep_the_name()
    {
        var first = New(1);

        Assert.Equal("t1#1", VoteValue.NameOf(first));
        Assert.Equal(["t1#2", "u#1"], new[] { first with { Nonce = 2 }, first with { Id = new("u") } }.Select(VoteValue.NameOf));
    }

    private static Transaction New(int serial) =>
        new(new($"t{serial}"), serial, CommitProtocol.PaxosCommit, Nodes[0], ["a"], [.. Nodes], serial);
}
