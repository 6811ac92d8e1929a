using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// Knows the chosen values and answers clients. If it knows the value, it answers at once. Otherwise it asks the proposer on its node to
/// propose the client's value, or to find out what is chosen.
/// </summary>
/// <remarks>
/// Lamport, "Paxos Made Simple" (2001), §2.3. A learner that missed a chosen value learns it when a client asks for it. Learned values are
/// kept for ever, in memory and on disk. When the limits on registers are reached, no new value is proposed: the client gets the value that
/// is already chosen, or the answer that there is no more room.
/// </remarks>
internal class Learner(NodeId self, RegisterLimits limits) : IRole
{
    private readonly SortedDictionary<InstanceId, Value> _values = [];
    private readonly Waiters _waiters = new(limits);
    private RegisterSpace _used;

    /// <summary>The number of learned values, and the space they take.</summary>
    public RegisterSpace Used => _used;

    /// <summary>The number of waiting clients.</summary>
    public int Waiting => _waiters.Count;

    /// <summary>The value of a register; null if this learner knows none.</summary>
    public Value? Find(InstanceId instance) => _values.GetValueOrDefault(instance);

    public void Recover(IEvent stored) => Learn(((Learned)stored).Values);

    public void Start(TimeSpan now, Effects effects) => _waiters.Start(now);

    public Pace Pace => _waiters.Count == 0 ? Pace.Idle : Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
        foreach (var message in _waiters.Remind(now))
            effects.Send(Proposer, message);
    }

    public virtual void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case RegisterRequest { IsSound: true } request:
                OnRequest(now, request, effects);
                break;
            case Chosen chosen:
                OnChosen(chosen, effects);
                break;
            case Open open when from == Proposer:
                foreach (var (client, answer) in _waiters.TakeReaders(open))
                    effects.Send(client, answer);
                break;
        }
    }

    /// <summary>
    /// Whether the limits allow a value in a register that has no known value. Values that other clients wait for count too.
    /// </summary>
    protected virtual bool HasRoom(InstanceId instance, Value value)
    {
        var (proposed, pending) = (_waiters.ProposedIn(instance), RegisterSpace.Of(instance, value));
        return pending.Bytes <= proposed.Bytes || (_used + _waiters.Proposed - proposed + pending).FitsInto(limits);
    }

    private RoleAddress Proposer => new(Role.RegisterProposer, self.Value);

    private void OnRequest(TimeSpan now, RegisterRequest request, Effects effects)
    {
        var instance = new InstanceId(request.Name);
        var client = RoleAddress.Client(request.Client);
        if (_values.TryGetValue(instance, out var value))
            effects.Send(client, new Decided(request.Number, value));
        else if (_waiters.IsFull)
            effects.Send(client, new Overloaded(Taken: 0));
        else
            effects.Send(Proposer, _waiters.Add(now, instance, request, AnswerIfOpen(instance, request)));
    }

    /// <summary>The answer if nothing is chosen; null if the client's own value is proposed then.</summary>
    private IReply? AnswerIfOpen(InstanceId instance, RegisterRequest request) => request switch
    {
        Decide decide when HasRoom(instance, decide.Value) => null,
        Decide => new NoMoreRegisters(request.Number),
        _ => new Undecided(request.Number),
    };

    private void OnChosen(Chosen chosen, Effects effects)
    {
        var fresh = chosen.Values.Where(p => !_values.ContainsKey(p.Instance)).ToList();
        Learn(chosen.Values);
        if (fresh.Count > 0)
            effects.Persist(new Learned(fresh));
        foreach (var (instance, value) in chosen.Values)
        {
            // The value is chosen already, so the answer need not wait until it is stored here.
            foreach (var (client, number) in _waiters.TakeAll(instance))
                effects.Send(client, new Decided(number, value));
        }
    }

    private void Learn(IReadOnlyList<Proposal> values)
    {
        foreach (var (instance, value) in values)
        {
            if (_values.TryGetValue(instance, out var known))
                Invariant.Require(known.Equals(value), "P5: at most one value is chosen");
            else
                Add(instance, value);
        }
    }

    private void Add(InstanceId instance, Value value)
    {
        _values.Add(instance, value);
        _used += RegisterSpace.Of(instance, value);
    }
}
