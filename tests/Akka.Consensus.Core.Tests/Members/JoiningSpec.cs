using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The acceptor of a non-voting node: what it stores, and what it reports to the leader.</summary>
public sealed class JoiningSpec
{
    private const long Journal = 7;

    private static readonly NodeId Self = new("d");
    private static readonly NodeId[] Voters = [new("a"), new("b"), new("c")];

    private static readonly Reconfigure Added = new(
        new MembershipChange([], [Self], []).Begin(Membership.Founded(Voters), new LogIndex(1), _ => Journal), IsStopSign: false);

    private readonly Acceptor _acceptor = new(Self, Quorum.None, new GroupSettings { MaxLogBytes = 10_000 }, Journal);
    private readonly Effects _effects = new();
    private Fingerprint _log = Fingerprint.Empty;

    public JoiningSpec() => _acceptor.Start(TimeSpan.Zero, _effects);

    [Fact]
    public void A_node_with_the_first_entries_of_some_log_should_not_pass_for_a_new_one()
    {
        Assert.False(Report(Journal).IsMember);

        Store(new BeginEpoch(1));

        Assert.True(Report(journal: null).IsMember);
    }

    [Fact]
    public void A_node_should_report_only_what_its_learner_has_applied()
    {
        Report(Journal);
        Store(Added);
        Assert.Equal(LogIndex.Zero, Report(Journal).Applied);

        Receive(RoleAddress.Learner(Self), new Fetch(Ballot.Zero, new LogIndex(1), default));

        Assert.Equal(new LogIndex(1), Report(Journal).Applied);
    }

    [Fact]
    public void A_node_without_snapshots_should_not_store_the_log_without_end()
    {
        Report(Journal);
        Store(Added);

        for (var i = 0; i < 10_000; i++)
            Store(new BeginEpoch(1));

        Assert.InRange(_acceptor.Last.Value, 2, 9_000);
        Assert.True(Report(Journal).IsFull);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_with_a_full_log_should_take_a_stop_sign_only_if_that_makes_it_a_voter(bool isVoter)
    {
        Report(Journal);
        Store(Added);
        for (var i = 0; i < 10_000 && !Report(Journal).IsFull; i++)
            Store(new BeginEpoch(1));
        var planned = Added.Next with { Revision = 2, Target = isVoter ? [.. Voters, Self] : [Voters[0]] };
        var next = planned.Seal(_acceptor.Last + 1, Voters[0]);

        Receive(RoleAddress.Acceptor(Voters[0]), next.NoticeFor(Self));
        Store(new Reconfigure(next, IsStopSign: true));

        Assert.Equal(isVoter ? 1 : 0, _acceptor.Membership.Configuration);
    }

    [Fact]
    public void A_node_that_its_log_names_should_stop_only_if_most_voters_know_another_journal()
    {
        Report(Journal);
        Store(Added);
        var foreign = new MembershipNotice(1, Journal + 1);

        Receive(RoleAddress.Acceptor(Voters[0]), foreign);
        Receive(RoleAddress.Acceptor(Voters[0]), foreign);

        Assert.Throws<AmnesiaException>(() => Receive(RoleAddress.Acceptor(Voters[1]), foreign));
    }

    private MemberReport Report(long? journal)
    {
        Receive(RoleAddress.Proposer(Voters[0]), new MembershipNotice(0, journal));
        return _effects.Items.Select(e => e.Message).OfType<MemberReport>().Single();
    }

    private void Store(Command entry)
    {
        Receive(RoleAddress.Acceptor(Voters[0]), new Chosen(_acceptor.Last, _log, [entry]));
        entry.AddTo(ref _log);
    }

    private void Receive(RoleAddress from, IMessage message)
    {
        _effects.Clear();
        _acceptor.Receive(TimeSpan.Zero, from, message, _effects);
    }
}
