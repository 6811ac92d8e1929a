using System.Collections.Immutable;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The individual rules for membership changes and versions.</summary>
public sealed class MembershipSpec
{
    private static readonly NodeId A = new("a");
    private static readonly ClientId Client = new("client");
    private static readonly Membership Founded = Membership.Founded(Ids("abc")) with { Level = Versions.Current, Retired = Ids("x") };
    private static readonly MembershipChange Replacement = new(Ids("d"), [], Ids("c"));
    private static readonly Membership Planned = Replacement.Begin(Founded, new LogIndex(5), _ => 7);
    private static readonly Membership Sealed = Planned.Seal(new LogIndex(6), A);

    [Theory]
    [InlineData("", "", "z", "z is not a member")]
    [InlineData("x", "", "", "reused")]
    [InlineData("", "x", "", "reused")]
    [InlineData("", "a", "", "cannot become a learner")]
    [InlineData("", "", "abc", "at least one voter")]
    public void A_wrong_change_should_be_refused(string voters, string learners, string removed, string reason) => Assert.Contains(reason,
        new MembershipChange(Ids(voters), Ids(learners), Ids(removed)).FindRefusal(Founded), StringComparison.Ordinal);

    [Fact]
    public void A_change_should_be_repeatable_at_each_step_and_done_after_the_last()
    {
        Membership[] steps = [Planned, Sealed, Sealed with { Former = [] }, (Sealed with { Former = [] }).Retire(Ids("c"))];

        Assert.False(Replacement.IsBegun(Founded));
        Assert.All(steps, step => Assert.True(Replacement.IsBegun(step) && Replacement.FindRefusal(step) is null));
        Assert.Equal([false, false, false, true], steps.Select(Replacement.IsDone));
    }

    [Fact]
    public void A_second_change_should_be_refused_unless_it_cancels_the_first()
    {
        var (second, cancel) = (new MembershipChange(Ids("e"), [], []), new MembershipChange([], [], Ids("d")));

        Assert.Contains("remove d to cancel", second.FindRefusal(Planned), StringComparison.Ordinal);
        Assert.Contains("under way", second.FindRefusal(Sealed), StringComparison.Ordinal);
        Assert.Null(cancel.FindRefusal(Planned));
        Assert.Equal(Founded with { Retired = Ids("xd") }, cancel.Begin(Planned, new LogIndex(6), _ => 0));
    }

    [Theory]
    [InlineData(7, 4, 6, 2, null)]
    [InlineData(7, 1, 1, 1, "Upgrade all nodes to 2.0 first")]
    [InlineData(7, 4, 4, 4, "Upgrade all nodes to 2.0 first")]
    [InlineData(7, 5, 5, 5, "Upgrade all nodes to 2.0 first")]
    [InlineData(6, 6, 7, 6, null)]
    [InlineData(7, 7, 6, 6, "uses format 7, but that node supports only format 6")]
    [InlineData(6, 6, 7, 7, "uses format 7")]
    public void Nodes_should_work_together_only_if_both_support_the_format(int version, int level, int other, int its, string? advice)
    {
        var refusal = new Stamp(1, 0, level, version).FindRefusal(new Stamp(1, 0, its, other), RoleAddress.Proposer(A));

        Assert.True(advice is null ? refusal is null : refusal?.Contains(advice, StringComparison.Ordinal), refusal);
    }

    [Fact]
    public void A_journal_or_snapshot_of_a_later_level_should_say_which_version_it_needs()
    {
        var later = Founded with { Level = Versions.Current + 1 };
        var state = new AcceptorState(A, Founded.ToQuorum(), incarnation: 1);
        Action[] reads =
        [
            () => state.Recover(new Appended(Ballot.Zero, default, [new Reconfigure(later, IsStopSign: false)], new LogIndex(1))),
            () => MembershipCodec.Read(new StateReader(MembershipCodec.ToBytes(later))),
        ];

        Assert.All(reads, read => Assert.Contains($"uses format {later.Level}",
            Assert.Throws<InvariantException>(read).Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Copies_of_a_vote_in_a_new_quorum_should_not_prove_that_it_was_chosen()
    {
        var (read, instance) = (new Core.SinglePaxos.QuorumRead(1, Sealed.ToQuorum()), new Core.SinglePaxos.InstanceId("r"));
        var report = new Core.SinglePaxos.Report(1, [new(instance, new Core.SinglePaxos.Vote(new Ballot(5, A), Value.Of("v")))]);
        read.Add(instance, question: 1);
        read.Receive(A, report);

        Assert.Equal(Core.SinglePaxos.QuorumRead.Result.Unclear, Assert.Single(read.Receive(new NodeId("d"), report)).Result);
    }

    [Fact]
    public void A_change_should_wait_until_a_majority_has_the_decision_of_an_unfinished_transaction()
    {
        var (settings, effects) = (new CommitSettings(), new Effects());
        var role = new CoordinatorRole(A, Founded.Voters, settings, new CoordinatorState(A, settings), seed: 1);
        var transaction = new Transaction(new TransactionId("t"), 1, CommitProtocol.TwoPhase, A, ["p"], [], Serial: 1);
        IMessage[] messages =
        [
            new VotingStatus(IsAdmitted: true), new TakeSerial(Client, 1),
            new Run(Client, 2, transaction, [Operation.None], TimeSpan.MaxValue),
            new VotingStatus(IsAdmitted: true) { Membership = Sealed }, new GetReadiness(Sealed.Configuration),
        ];

        foreach (var message in messages)
            role.Receive(TimeSpan.Zero, RoleAddress.Acceptor(A), message, effects);

        role.Tick(settings.HandOverDelay, effects);
        role.Tick(settings.HandOverDelay, effects);
        role.Receive(settings.HandOverDelay, RoleAddress.Proposer(A), messages[^1], effects);
        Assert.DoesNotContain(effects.Items, e => e.Message is Ready);

        var copy = effects.Items.First(e => e.Message is Core.AtomicCommit.Decide { IsHandOver: true, Decision: Decision.Abort });
        role.Receive(settings.HandOverDelay, copy.To, new HandedOver(transaction, Sealed.Configuration), effects);
        role.Receive(settings.HandOverDelay, RoleAddress.Proposer(A), messages[^1], effects);

        Assert.Contains(effects.Items, e => e.Message is Ready);
    }

    private static ImmutableArray<NodeId> Ids(string letters) => [.. letters.Select(letter => new NodeId($"{letter}"))];
}
