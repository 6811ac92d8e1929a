using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>Which node answers a query that requires a minimum applied index.</summary>
public sealed class ReplicaReadsSpec
{
    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;

    private readonly LeaderRoleOfThree _node = new();

    [Fact(DisplayName = "A follower should answer a query if it has applied enough, and otherwise forward it to the leader")]
    public void A_follower_should_refer_what_it_is_behind_for()
    {
        Follow();
        Learn(5);

        Assert.Equal(new LogIndex(5), AskedOfTheLearner(Ask(5))?.At);
        var referred = Assert.Single(Ask(6));

        Assert.Equal(RoleAddress.Proposer(Members[1]), referred.To);
        Assert.True(((LockQuery)referred.Message!).IsForwarded);
    }

    [Fact(DisplayName = "A follower without a leader should answer Unavailable if it has not applied enough")]
    public void A_follower_without_a_leader_should_not_answer()
    {
        Learn(5);

        Assert.Equal(new Unavailable(null), Assert.Single(Ask(6)).Message);
    }

    [Fact(DisplayName = "A leader should answer whatever index a client claims to have seen, after a quorum round")]
    public void A_leader_should_answer_after_a_round()
    {
        _node.Establish();
        Learn(0);

        Assert.Null(AskedOfTheLearner(Ask(Command.MaxNumber)));

        Assert.NotNull(AskedOfTheLearner(_node.Accept(Members[0], 0)) ?? AskedOfTheLearner(_node.Accept(Members[1], 0)));
        Assert.Equal(0, _node.Role.WaitingQuestions);
    }

    private void Follow()
    {
        var leader = new Ballot(7, Members[1]);
        _node.Hear(leader);
        _node.Tick(1, () => _node.Hear(leader));
        Assert.Equal(leader, _node.Role.Leader);
    }

    private void Learn(long applied) =>
        _node.Receive(RoleAddress.Learner(Members[0]), new Applied(new LogIndex(applied), IsWhole: true, []));

    private List<Effect> Ask(long atLeast) => _node.Receive(RoleAddress.Client(LeaderRoleOfThree.Client),
        new LockQuery(LeaderRoleOfThree.Client, 1, null, "", IsLinearizable: false) { AtLeast = new LogIndex(atLeast) });

    private static AnswerClient? AskedOfTheLearner(IEnumerable<Effect> effects) =>
        effects.Select(e => e.Message).OfType<AnswerClient>().SingleOrDefault();
}
