using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.MultiPaxos;

/// <summary>Leader a, whose first entry was just chosen by the votes of a and b.</summary>
public sealed class FastestQuorumSpec
{
    private static readonly NodeId[] Members = [new("a"), new("b"), new("c")];
    private static readonly Ballot Own = new(1, Members[0]);

    private readonly Effects _effects = new();
    private Proposer _proposer = null!;

    [Fact(DisplayName = "The slower voter should get several batches in one message, after one reminder")]
    public void The_slower_voter_should_get_batches_together()
    {
        Establish(new GroupSettings());

        Propose(Entry(2));
        Vote(upTo: 2, "a", "b");
        Propose(Entry(3));

        Assert.Equal("a:1 b:1 a:1 b:1", TakeSent());
        _proposer.Receive(Members[0], new SendHeldBack(), _effects);
        Assert.Equal(new GroupSettings().MaxSendDelay, Assert.Single(_effects.Items.Select(e => e.Message).OfType<Reminder>()).Delay);
        Assert.Equal("c:2", TakeSent());
    }

    [Fact(DisplayName = "A batch after a pause should go to every voter at once, so that one that was slow can win its place back")]
    public void A_batch_after_a_pause_should_go_to_all()
    {
        Establish(new GroupSettings());
        _proposer.Receive(Members[0], new SendHeldBack(), _effects);
        Assert.Empty(_effects.Items);

        Propose(Entry(2));
        Vote(upTo: 2, "a", "c", "b");
        Propose(Entry(3));

        Assert.Equal("a:1 b:1 c:1 a:1 c:1", TakeSent());
    }

    [Fact(DisplayName = "When a voter of the fastest quorum falls silent, the other should take its place after one reminder")]
    public void A_silent_voter_should_be_replaced()
    {
        Establish(new GroupSettings());
        Propose(Entry(2));
        Vote(upTo: 2, "a");

        _proposer.Receive(Members[0], new SendHeldBack(), _effects);
        Vote(upTo: 2, "c");
        _effects.Clear();
        Propose(Entry(3));

        Assert.Equal(new LogIndex(2), _proposer.Committed);
        Assert.Equal("a:1 c:1", TakeSent());
    }

    [Fact(DisplayName = "A stop-sign should reach every voter at once, with what was held back")]
    public void A_stop_sign_should_not_wait()
    {
        Establish(new GroupSettings());
        Propose(Entry(2));
        Vote(upTo: 2, "a", "b");
        _effects.Clear();

        Propose(new Reconfigure(Membership.Founded([Members[0]]), IsStopSign: true));

        Assert.Equal("a:1 b:1 c:2", TakeSent());
    }

    [Fact(DisplayName = "Without a send delay, every voter should get each batch at once")]
    public void Without_a_delay_nothing_should_wait()
    {
        Establish(new GroupSettings { MaxSendDelay = TimeSpan.Zero });

        Propose(Entry(2));
        Vote(upTo: 2, "a");
        Propose(Entry(3));

        Assert.Equal("a:1 b:1 c:1 a:1 b:1 c:1", TakeSent());
    }

    [Theory(DisplayName = "Commands behind an undecided batch should be sent together, when it is chosen or after the send delay")]
    [InlineData(true, "a:2 b:2")]
    [InlineData(false, "c:1 a:2 b:2")]
    public void Commands_should_share_the_next_batch(bool isChosen, string sent)
    {
        Establish(new GroupSettings());
        Propose(Entry(2));
        Vote(upTo: 2, "a");
        Propose(Entry(3));
        Propose(Entry(4));
        Assert.Equal("a:1 b:1", TakeSent());

        if (isChosen)
            Vote(upTo: 2, "b");
        else
            _proposer.Receive(Members[0], new SendHeldBack(), _effects);

        Assert.Equal(sent, TakeSent());
    }

    private static ExpireSession Entry(long number) => new(new SessionId(number));

    private void Establish(GroupSettings settings)
    {
        _proposer = new Proposer(Members[0], Quorum.Majority(Members), settings);
        _proposer.Recover(new ProposerCheckpoint(0, [.. Members.Select(m => new KnownJournal(m, default))]));
        _proposer.Lead(Own, _effects);
        foreach (var member in Members)
            _proposer.Receive(member, new Promise(Own, Ballot.Zero, default, default, Fingerprint.Empty, default), _effects);
        Vote(upTo: 0, "a", "b", "c");
        Propose(Entry(1));
        Vote(upTo: 1, "a", "b", "c");
        _effects.Clear();
    }

    private void Propose(Command command)
    {
        Assert.True(_proposer.Propose(command));
        _proposer.Flush(_effects);
    }

    private void Vote(long upTo, params string[] voters)
    {
        foreach (var voter in voters)
            _proposer.Receive(new NodeId(voter), new Accepted(Own, new LogIndex(upTo), 0, default, default), _effects);
    }

    /// <summary>The receiver and the number of entries of each Accept.</summary>
    private string TakeSent()
    {
        var sent = _effects.Items.Where(e => e.Message is Accept).ToList();
        _effects.Clear();
        return string.Join(' ', sent.Select(e => $"{e.To.Node}:{((Accept)e.Message!).Entries.Count}"));
    }
}
