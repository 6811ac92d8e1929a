using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>An operator ends a two-phase commit whose coordinator is lost. The participant a is in doubt.</summary>
public sealed class ManualResolutionSpec
{
    private static readonly NodeId Self = new("n1");
    private static readonly NodeId Lost = new("n2");
    private static readonly ClientSecret Secret = new(1, 2);
    private static readonly CommitSettings Settings = new() { OperatorSecret = new AcceptedSecret(Secret) };
    private static readonly Transaction Transfer = new(new("t"), 1, CommitProtocol.TwoPhase, Lost, ["a", "b"], [], Serial: 1);

    private readonly CoordinatorRole _role = new(Self, [Self, Lost], Settings, new CoordinatorState(Self, Settings), seed: 1);

    public ManualResolutionSpec()
    {
        SetMembership(Membership.Founded([Self, Lost]).Retire([Lost]));
        Say("a", new NeedDecision(Transfer));
        Say("a", new Waiting(Transfer.Id));
    }

    [Theory]
    [InlineData(Decision.Commit)]
    [InlineData(Decision.Abort)]
    public void A_decision_should_be_stored_and_final(Decision decision)
    {
        Say("b", new Waiting(Transfer.Id));

        Assert.Equal(decision, Assert.IsType<TransactionReport>(Ask(For(decision))).Decision);

        Assert.Equal(1, _role.State.Active.Count + _role.State.Aborting.Count);
        Assert.Equal(["a", "b"], Assert.Single(_role.Active).Awaited);
        Assert.IsType<RequestRefused>(Ask(Against(decision), isForced: true));
    }

    [Theory]
    [InlineData(Decision.Commit)]
    [InlineData(Decision.Abort)]
    public void Force_should_not_contradict_a_participant(Decision known)
    {
        Say("b", new Decide(Transfer, known));
        Say("b", new Waiting(Transfer.Id));

        Assert.IsType<RequestRefused>(Ask(Against(known), isForced: true));
        Assert.Empty(_role.Active);
    }

    [Fact]
    public void A_silent_participant_should_need_force_and_be_awaited_until_it_is_abandoned()
    {
        Assert.IsType<RequestRefused>(Ask(Resolution.Abort));
        Assert.IsType<RequestRefused>(Ask(Resolution.Abandon));
        Ask(Resolution.Abort, isForced: true);
        Assert.Equal(["a", "b"], Assert.Single(_role.Active).Awaited);

        Ask(Resolution.Abandon);

        Assert.Equal(["a"], Assert.Single(_role.Active).Awaited);
    }

    [Fact]
    public void An_abort_should_need_force_if_it_takes_a_stacked_vote_with_it()
    {
        var (entity, effects) = (new ParticipantRole("b", Settings, isOneJournal: true), new Effects());
        var stacked = Transfer with { Id = new("stacked"), Participants = ["b", "c"], Serial = 2 };
        entity.Recover(new Prepared(Transfer, Operation.None, IsReadOnly: false, new(1, 0, 1, IsRepeatable: true)));
        entity.Recover(new Prepared(stacked, Operation.None, IsReadOnly: false, new(2, 0, 2, IsRepeatable: true)) { After = Transfer.Id });

        entity.Receive(TimeSpan.Zero, new RoleAddress(Role.Coordinator, Self.Value), new NeedDecision(Transfer), effects);
        Say("b", Assert.Single(effects.Items).Message!);

        Assert.IsType<RequestRefused>(Ask(Resolution.Abort));
        Assert.Equal(Decision.Commit, Assert.IsType<TransactionReport>(Ask(Resolution.Commit)).Decision);
    }

    [Fact]
    public void Nothing_should_be_decided_without_the_secret_or_while_the_coordinator_is_a_member()
    {
        Assert.IsType<Forbidden>(Ask(Resolution.Abort, isForced: true, new ClientSecret(3, 4)));
        SetMembership(Membership.Founded([Self, Lost]));
        Assert.IsType<RequestRefused>(Ask(Resolution.Abort, isForced: true));
        Assert.Empty(_role.Active);
    }

    [Fact]
    public void A_coordinator_that_returns_after_all_should_not_change_the_decision()
    {
        Ask(Resolution.Abort, isForced: true);

        Receive(new RoleAddress(Role.Coordinator, Lost.Value), new Decide(Transfer, Decision.Commit) { IsHandOver = true });

        Assert.Equal(Decision.Abort, Assert.Single(_role.Active).Decision);
    }

    [Fact]
    public void An_unknown_coordinator_should_count_as_lost_only_when_that_is_confirmed()
    {
        SetMembership(Membership.Founded([Self]));

        Assert.Equal([Lost], Assert.IsType<TransactionReport>(Ask(Resolution.Abort, isForced: true)).UnknownNodes);
        Assert.Empty(_role.Active);

        Ask(Resolution.Abort, isForced: true, lost: [Lost]);
        Assert.Equal(Decision.Abort, Assert.Single(_role.Active).Decision);
    }

    [Fact]
    public void A_member_with_the_id_of_a_lost_coordinator_should_not_count_as_lost()
    {
        SetMembership(Membership.Founded([Self, Lost]));

        Assert.IsType<RequestRefused>(Ask(Resolution.Commit, isForced: true, lost: [Lost]));
    }

    [Fact]
    public void A_new_group_should_deliver_a_commit_that_a_participant_remembers()
    {
        SetMembership(Membership.Founded([Self]));

        Say("b", new Acknowledged(Transfer, Decision.Commit));

        Assert.Equal(Decision.Commit, Assert.Single(_role.Active).Decision);
        Assert.IsType<RequestRefused>(Ask(Resolution.Abort, isForced: true, lost: [Lost]));
    }

    private static Resolution For(Decision decision) => decision == Decision.Commit ? Resolution.Commit : Resolution.Abort;

    private static Resolution Against(Decision decision) => decision == Decision.Commit ? Resolution.Abort : Resolution.Commit;

    private IReply Ask(Resolution action, bool isForced = false, ClientSecret? secret = null, NodeId[]? lost = null)
    {
        var request = new ResolveTransaction(new("c"), 1, Self, Transfer.Id, action) { IsForced = isForced, Operator = secret ?? Secret };
        request = request with { LostNodes = lost ?? [] };
        return Assert.Single(Receive(RoleAddress.Client(request.Client), request).Items.Select(e => e.Message).OfType<IReply>());
    }

    private void SetMembership(Membership membership) =>
        Receive(RoleAddress.Acceptor(Self), new VotingStatus(IsAdmitted: true) { Membership = membership });

    private void Say(string participant, IMessage message) => Receive(new RoleAddress(Role.Participant, participant), message);

    private Effects Receive(RoleAddress from, IMessage message)
    {
        var effects = new Effects();
        _role.Receive(TimeSpan.Zero, from, message, effects);
        return effects;
    }
}
