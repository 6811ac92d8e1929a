using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>Checks one rule of single-decree Paxos. P5 is checked where votes are counted, in <see cref="RegisterFacts"/>.</summary>
internal abstract class RegisterChecker(RegisterFacts facts) : Observer
{
    /// <summary>The name of the rule.</summary>
    public abstract string Id { get; }

    protected RegisterFacts Facts => facts;

    /// <summary>Every checker of a run.</summary>
    public static IReadOnlyList<RegisterChecker> All(RegisterLimits limits, RegisterFacts facts) =>
    [
        new PromisesNeverGoDown(facts),
        new NoVoteAfterAmnesia(facts),
        new NoVoteBelowThePromise(facts),
        new OneValueForABallot(facts),
        new AcceptsAreJustified(facts),
        new ChosenWasProposed(facts),
        new LearnedWasChosen(facts),
        new SentStateIsDurable(facts),
        new QuorumsMeet(facts),
        new ReadsAreCurrent(facts),
        new MemoryIsBounded(limits, facts),
        new RegisterLimitIsEnforced(limits, facts),
    ];

    protected ViolationException Broken(string what) => new(Id, what);
}

/// <summary>B1: the state that a role keeps for waiting requests is bounded.</summary>
internal sealed class MemoryIsBounded(RegisterLimits limits, RegisterFacts facts) : RegisterChecker(facts)
{
    public override string Id => "B1";

    public override void Stepped(RoleHost role)
    {
        var most = role.Core switch
        {
            Proposer proposer => Math.Max(proposer.PendingProposals, proposer.Questions),
            Learner learner => learner.Waiting,
            _ => 0,
        };
        if (most > limits.Waiting)
            throw Broken($"{role.Name} keeps {most} of what is asked, and is to keep {limits.Waiting} at most");
    }
}

/// <summary>
/// B4: a voter that knows the maximum number of registers or bytes starts no proposal for another register. Its knowledge is derived from
/// what it has received and stored.
/// </summary>
internal sealed class RegisterLimitIsEnforced(RegisterLimits limits, RegisterFacts facts) : RegisterChecker(facts)
{
    private readonly Dictionary<string, Dictionary<InstanceId, Value>> _known = [];
    private readonly HashSet<(string Name, int Incarnation, InstanceId Instance)> _passedOn = [];

    public override string Id => "B4";

    public override void Recovered(RoleHost role)
    {
        if (role.Core is not Learner)
            return;
        _known[role.Address.Name] = [];
        foreach (var learned in role.Disk.Durable.OfType<Learned>())
            Learn(role, learned.Values);
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        if (message is Chosen chosen && to.Core is Learner)
            Learn(to, chosen.Values);
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        // A repeated proposal is not a new one. Other registers may have been admitted elsewhere since.
        if (message is not Propose propose || !_passedOn.Add((from.Address.Name, from.Incarnation, propose.Instance)))
            return;
        var space = _known[from.Address.Name].Aggregate(RegisterSpace.Of(propose.Instance, propose.Value), (sum, k) => sum
            + RegisterSpace.Of(k.Key, k.Value));
        if (!space.FitsInto(limits))
            throw Broken($"{from.Name} lets somebody decide {propose.Instance}: {space}, and there may be {limits.Registers} and "
                + $"{limits.Bytes}");
    }

    private void Learn(RoleHost role, IReadOnlyList<Proposal> values)
    {
        foreach (var (instance, value) in values)
            _known[role.Address.Name][instance] = value;
    }
}

/// <summary>P6: every chosen value was proposed by a client.</summary>
internal sealed class ChosenWasProposed : RegisterChecker
{
    private readonly HashSet<(string Name, Value Value)> _requested = [];

    public ChosenWasProposed(RegisterFacts facts)
        : base(facts)
    {
        facts.OnChosen += (instance, choice) =>
        {
            if (!_requested.Contains((instance.Name, choice.Value)))
                facts.World.Violate(Id, $"{choice.Value} is chosen in {instance}, and no client has asked for it");
        };
    }

    public override string Id => "P6";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (from.Address.Role == Role.Client && message is Decide decide)
            _requested.Add((decide.Name, decide.Value));
    }
}

/// <summary>
/// P7: a learned value was chosen, and is not lost. Checked when a proposer reports it, a learner stores it, a client is answered, and a
/// learner restarts.
/// </summary>
internal sealed class LearnedWasChosen(RegisterFacts facts) : RegisterChecker(facts)
{
    private readonly Dictionary<(string Client, long Number), string> _asked = [];
    private readonly Dictionary<string, SortedDictionary<InstanceId, Value>> _stored = [];

    public override string Id => "P7";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        switch (message)
        {
            case RegisterRequest request:
                _asked[(request.Client.Value, request.Number)] = request.Name;
                break;
            case Chosen chosen:
                foreach (var (instance, value) in chosen.Values)
                    Judge(from, "tells of", instance, value);
                break;
            case Decided decided:
                Judge(from, $"answers {to.Name} with", new InstanceId(_asked[(to.Name, decided.Number)]), decided.Value);
                break;
        }
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is not Learned learned)
            return;
        if (!_stored.TryGetValue(role.Address.Name, out var stored))
            _stored.Add(role.Address.Name, stored = []);
        foreach (var (instance, value) in learned.Values)
        {
            Judge(role, "stores", instance, value);
            stored[instance] = value;
        }
    }

    public override void Recovered(RoleHost role)
    {
        if (role.Core is not Learner learner || !_stored.TryGetValue(role.Address.Name, out var stored))
            return;
        foreach (var (instance, value) in stored)
        {
            if (learner.Find(instance) is not { } found || !found.Equals(value))
                throw Broken($"{role.Name} starts without {value} in {instance}, which it had stored");
        }
    }

    public override void Reverted(RoleHost role)
    {
        if (role.Address.Role != Role.RegisterLearner)
            return;
        _stored.Remove(role.Address.Name);
        foreach (var change in role.Disk.Durable)
            BecameDurable(role, change);
    }

    private void Judge(RoleHost role, string does, InstanceId instance, Value value)
    {
        if (Facts.Chosen(instance) is not { } choice || !choice.Value.Equals(value))
            throw Broken($"{role.Name} {does} {value} in {instance}; chosen is {Facts.Chosen(instance)?.Value.ToString() ?? "nothing"}");
    }
}

/// <summary>
/// No client is answered that nothing is chosen if a value was chosen before its request. This covers reads, and proposals that are refused
/// because the register limit is reached.
/// </summary>
internal sealed class ReadsAreCurrent(RegisterFacts facts) : RegisterChecker(facts)
{
    private readonly Dictionary<(string Client, long Number), long> _askedAt = [];

    public override string Id => "reads";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (from.Address.Role == Role.Client && message is RegisterRequest request)
            _askedAt.TryAdd((from.Address.Name, request.Number), Facts.World.Schedule.Now);
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (outcome is not RegisterAnswer { Value: null, Request: var request, IsRefused: var isRefused })
            return;
        if (request is Decide && !isRefused)
            throw Broken($"{role.Name} requested a value in {request.Name}, and is told that there is none");
        if (Facts.Chosen(new InstanceId(request.Name)) is { } choice && choice.At < _askedAt[(role.Address.Name, request.Number)])
            throw Broken($"{role.Name} is told that {request.Name} is open; {choice.Value} was chosen "
                + $"{Facts.World.Schedule.Now - choice.At} µs ago");
    }
}
