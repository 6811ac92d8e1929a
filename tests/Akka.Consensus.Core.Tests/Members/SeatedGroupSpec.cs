using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>What a group with seats does differently from one on disks.</summary>
public sealed class SeatedGroupSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly NodeId Self = LeaderRoleOfThree.Members[0];
    private static readonly NewJournal Empty = new(Incarnation: 7, Pledge: null, HasEntries: false);

    [Fact]
    public void The_founder_should_bootstrap_alone_and_immediately_whatever_other_empty_nodes_say()
    {
        var (bootstrap, effects) = (new SeatBootstrap(Self, voters: 3, Second, isFounder: true), new Effects());
        Greeting[] heard = [new(new NodeId("b"), new Hello(5, IsMember: false, Founder: null, IsReply: false))];

        bootstrap.Tick(TimeSpan.Zero, Empty, heard, effects);
        var first = Assert.Single(effects.Items.Select(effect => effect.Message).OfType<StorePledge>()).First;
        bootstrap.Tick(TimeSpan.Zero, Empty with { Pledge = first }, heard, effects);

        Assert.Equal((Self, Versions.Current, true), (Assert.Single(first.Voters), first.Level, first.HasSeats));
        Assert.Equal(new CommitPledge(first.Group), effects.Items[^1].Message);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Any_other_node_should_wait_for_the_group_and_so_should_a_founder_that_has_met_it(bool isFounder, bool hasMetMember)
    {
        var (bootstrap, effects) = (new SeatBootstrap(Self, voters: 1, Second, isFounder) { Search = Search.Complete }, new Effects());
        if (hasMetMember)
            bootstrap.MeetMember();

        for (var second = 0; second < 60; second++)
            bootstrap.Tick(second * Second, Empty, [], effects);

        Assert.Empty(effects.Items);
        Assert.True(Bootstrap.IsForExistingGroup(bootstrap.DescribeWait(Empty, [])));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void One_of_three_voters_should_wait_for_the_leader_only_with_seats(bool hasSeats, bool waits)
    {
        var (leader, roster) = (new LeaderRoleOfThree(), new Roster(Self, new Bootstrap(Self, voters: 3, Second), Second));
        leader.Receive(RoleAddress.Acceptor(Self), new VotingStatus(IsAdmitted: true) { Membership = ChangingGroup.At(Versions.Current) });
        var handOver = new VoteHandOver(leader.Role, roster, hasSeats);

        handOver.Begin(leader.Now);

        Assert.Equal(waits, handOver.StateAt(leader.Now) == Advice.Wait);
    }

    [Theory]
    [InlineData(false, 0, nameof(BeginEpoch))]
    [InlineData(false, 1, nameof(BeginEpoch))]
    [InlineData(false, 2, nameof(SessionRequest))]
    [InlineData(true, 1, nameof(RaiseTokens))]
    [InlineData(true, 2, nameof(RaiseTokens))]
    public void A_ballot_should_raise_the_tokens_first_in_a_new_group_and_with_seats(bool hasSeats, long entries, string expected)
    {
        var node = new LeaderRoleOfThree(new GroupSettings { HasSeats = hasSeats });
        node.Role.WallClock = () => LeaderRoleOfThree.Epoch;
        node.Hear(Ballot.Zero, isContent: false);
        node.Tick();
        var promise = new Promise(node.Ballot, Ballot.Zero, new LogIndex(entries), new LogIndex(entries), Fingerprint.Empty, default);

        var sent = LeaderRoleOfThree.Members.SelectMany(member => node.Receive(RoleAddress.Acceptor(member), promise)).ToList();
        sent.AddRange(node.Ask(LeaderRoleOfThree.Request(1)));

        var first = sent.Select(effect => effect.Message).OfType<Accept>().SelectMany(accept => accept.Entries).First();
        var floor = BeginEpoch.FloorAt(LeaderRoleOfThree.Epoch);
        Command[] candidates = [new BeginEpoch(1) { Floor = floor }, new RaiseTokens(floor), LeaderRoleOfThree.Request(1)];
        Assert.Equal(candidates.Single(command => command.GetType().Name == expected), first);
    }

    [Fact]
    public void Raised_tokens_should_keep_their_epoch_and_the_sessions_and_never_fall()
    {
        var (table, effects) = (new SessionTable(new LockTable(TableLimits.Standard)), new Effects());
        var session = new SessionId(2);
        Command[] log =
        [
            new BeginEpoch(3), new OpenSession(LeaderRoleOfThree.Client, 1, 10 * Second),
            new RaiseTokens(1000), new RaiseTokens(500), new SessionRequest(session, 1, 0, new Acquire("x", Waits: true)),
        ];

        foreach (var (i, command) in log.Index())
            table.Apply(new LogIndex(i + 1), command, effects);
        table.FlushAnswers(effects);

        var answer = effects.Items.Select(effect => effect.Message).OfType<SessionAnswers>().Single().Items.Single().Answer;
        Assert.Equal(FencingToken.Of(3, 1001), Assert.IsType<Granted>(answer).Token);
    }

    [Theory]
    [InlineData(Versions.Sixth, true, 0, 0)]
    [InlineData(Versions.Seventh, false, 0, 0)]
    [InlineData(Versions.Seventh, true, 0, 1)]
    [InlineData(Versions.Seventh, true, 3, 3)]
    public void Format_7_should_move_the_tokens_of_seats_to_the_usual_epoch(int level, bool hasSeats, int before, int after)
    {
        var (locks, effects) = (new LockTable(TableLimits.Standard), new Effects());
        var table = new SessionTable(locks);
        Command[] log =
        [
            new BeginEpoch(before) { Floor = 1000 }, new OpenSession(LeaderRoleOfThree.Client, 1, 10 * Second),
            new Reconfigure(ChangingGroup.At(level) with { HasSeats = hasSeats }, IsStopSign: false),
        ];

        foreach (var (i, command) in log.Index())
            table.Apply(new LogIndex(i + 1), command, effects);

        Assert.Equal(FencingToken.Of(after, 1000), locks.LastToken);
        Assert.NotNull(table.Find(new SessionId(2)));
    }

    [Theory]
    [InlineData(Versions.Fifth)]
    [InlineData(Versions.Sixth)]
    public void A_group_with_seats_should_take_only_nodes_with_seats(int level)
    {
        var group = Stamp.Of(ChangingGroup.At(Versions.Fifth).RaiseTo(level), isSeated: true);
        var (seated, onDisk) = (Stamp.Of(Membership.Unknown, isSeated: true), Stamp.Of(Membership.Unknown));
        var from = RoleAddress.Proposer(Self);

        Assert.Null(group.FindRefusal(seated, from) ?? seated.FindRefusal(group, from));
        Assert.Contains("that node uses a data directory", group.FindRefusal(onDisk, from), StringComparison.Ordinal);
        Assert.Contains("this node uses a data directory", onDisk.FindRefusal(group, from), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Versions.Fifth, false)]
    [InlineData(Versions.Fourth, true)]
    public void A_restored_group_should_have_the_current_format_and_seats_only_if_its_node_has_one(int backup, bool hasSeats)
    {
        var snapshot = Snapshot.Of(new LogIndex(9), new Fingerprint(1), []);

        var log = new NewEpoch(Epoch: 1, Group: 5) { HasSeats = hasSeats }
            .Restore(new NodeId("d"), 7, snapshot, ChangingGroup.At(backup));

        Assert.Equal((Versions.Current, hasSeats), (log.Membership?.Level, log.Membership?.HasSeats));
    }
}
