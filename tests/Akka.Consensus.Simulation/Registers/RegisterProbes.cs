using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>Branches that runs should reach.</summary>
internal enum RegisterProbe
{
    TwoProposersMet,
    AcceptWasRefused,
    ValueOfALowerBallotWasAdopted,
    ValueThatWasNotChosenWasAdopted,
    ChosenValueWasProposedAgain,
    LaterProposalWon,
    ChosenAfterManyRefusals,
    InstancesSharedABallot,
    BallotOfANewIncarnation,
    PromiseOfAnEarlierBallotArrived,
    PromiseArrivedTwice,
    ProposerDiedInPhaseTwo,
    AcceptorDiedWithUnwrittenEvents,
    ReadFoundNothing,
    ReadFoundAValueByItself,
    ReadCompletedAValue,
    LearnerAnsweredFromItsDisk,
    ClientGotAnothersValue,
    ClientGotItsOwnValue,
    ForgetfulAcceptorWasAsked,
    ForgetfulProposerWasAsked,
    ClientFoundNoRoom,
}

/// <summary>Records the probes that a run hits.</summary>
internal sealed class RegisterProbes(RegisterFacts facts) : Observer
{
    private const int Many = 3;

    private readonly Probes _probes = facts.World.Probes;
    private readonly Dictionary<InstanceId, Value> _firstProposed = [];
    private readonly Dictionary<(string Node, InstanceId Instance), int> _refusals = [];
    private readonly HashSet<(string Node, InstanceId Instance)> _requested = [];
    private readonly HashSet<(Ballot Ballot, string From)> _promises = [];
    private readonly HashSet<(Ballot Ballot, InstanceId Instance, Value Value)> _adoptable = [];
    private readonly HashSet<(string Node, InstanceId Instance, int Incarnation)> _heard = [];

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        var node = from.Address.Name;
        switch (message)
        {
            case Propose propose:
                _requested.Add((node, propose.Instance));
                break;
            case Prepare prepare:
                if (prepare.Instances.Count > 1)
                    _probes.Hit(RegisterProbe.InstancesSharedABallot);
                if (from.Incarnation > 0)
                    _probes.Hit(RegisterProbe.BallotOfANewIncarnation);
                break;
            case Accept accept:
                foreach (var (instance, value) in accept.Proposals)
                    Proposed(node, accept.Ballot, instance, value);
                break;
            case Chosen chosen:
                foreach (var (instance, _) in chosen.Values.Where(p => _refusals.GetValueOrDefault((node, p.Instance)) >= Many))
                    _probes.Hit(RegisterProbe.ChosenAfterManyRefusals);
                break;
        }
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        var node = to.Address.Name;
        switch (message)
        {
            case Prepare when to.Node.HasForgotten:
                _probes.Hit(RegisterProbe.ForgetfulAcceptorWasAsked);
                break;
            case Propose when to.Node.HasForgotten:
                _probes.Hit(RegisterProbe.ForgetfulProposerWasAsked);
                break;
            case Reject reject when to.Core is Proposer proposer:
                foreach (var (instance, _) in reject.Instances)
                    _refusals[(node, instance)] = _refusals.GetValueOrDefault((node, instance)) + 1;
                if (proposer.Attempts.FirstOrDefault(a => a.Ballot == reject.Ballot) is { } attempt)
                    _probes.Hit(attempt.IsProposing ? RegisterProbe.AcceptWasRefused : RegisterProbe.TwoProposersMet);
                break;
            case Promise promise when to.Core is Proposer proposer:
                if (!_promises.Add((promise.Ballot, from.Name)))
                    _probes.Hit(RegisterProbe.PromiseArrivedTwice);
                if (proposer.Attempts.Any(a => a.Ballot > promise.Ballot && !a.IsProposing)
                    && proposer.Attempts.All(a => a.Ballot != promise.Ballot))
                    _probes.Hit(RegisterProbe.PromiseOfAnEarlierBallotArrived);
                foreach (var (instance, accepted) in promise.Instances)
                {
                    if (accepted is { } vote)
                        _adoptable.Add((promise.Ballot, instance, vote.Value));
                }

                break;
            case Chosen chosen:
                foreach (var (instance, _) in chosen.Values)
                    _heard.Add((node, instance, to.Incarnation));
                break;
            case RegisterRequest request when to.Core is Learner learner:
                var asked = new InstanceId(request.Name);
                if (learner.Find(asked) is not null && !_heard.Contains((node, asked, to.Incarnation)))
                    _probes.Hit(RegisterProbe.LearnerAnsweredFromItsDisk);
                break;
            case Report report when report.Instances.Any(i => i.Accepted is not null):
                _probes.Hit(RegisterProbe.ReadFoundAValueByItself);
                break;
        }
    }

    public override void Dying(RoleHost role)
    {
        if (role.Core is Proposer proposer && proposer.Attempts.Any(a => a.IsProposing))
            _probes.Hit(RegisterProbe.ProposerDiedInPhaseTwo);
        if (role.Core is Acceptor && !role.Disk.IsIdle)
            _probes.Hit(RegisterProbe.AcceptorDiedWithUnwrittenEvents);
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (outcome is not RegisterAnswer answer)
            return;
        if (answer.IsRefused)
            _probes.Hit(RegisterProbe.ClientFoundNoRoom);
        else if (answer.Value is null)
            _probes.Hit(RegisterProbe.ReadFoundNothing);
        else if (answer.Request is Decide decide)
            _probes.Hit(decide.Value.Equals(answer.Value) ? RegisterProbe.ClientGotItsOwnValue : RegisterProbe.ClientGotAnothersValue);
    }

    /// <summary>A value is chosen.</summary>
    public void Chosen(InstanceId instance, RegisterFacts.Choice choice)
    {
        if (!_firstProposed[instance].Equals(choice.Value))
            _probes.Hit(RegisterProbe.LaterProposalWon);
    }

    private void Proposed(string node, Ballot ballot, InstanceId instance, Value value)
    {
        _firstProposed.TryAdd(instance, value);
        if (!_requested.Contains((node, instance)))
            _probes.Hit(RegisterProbe.ReadCompletedAValue);
        if (!_adoptable.Remove((ballot, instance, value)))
            return;
        _probes.Hit(RegisterProbe.ValueOfALowerBallotWasAdopted);
        _probes.Hit(facts.Chosen(instance) is null
            ? RegisterProbe.ValueThatWasNotChosenWasAdopted : RegisterProbe.ChosenValueWasProposedAgain);
    }
}
