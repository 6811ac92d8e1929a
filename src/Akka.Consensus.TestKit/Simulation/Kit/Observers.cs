using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The observers of a <see cref="Group"/>. They are called in the order in which they were added, followed by the observers that record the
/// facts for the checkers. Each is called only for the hooks that it overrides.
/// </summary>
internal sealed class Observers
{
    private readonly List<Observer> _judges = [];
    private readonly List<Observer> _facts = [];
    private Observer[] _sent = [];
    private Observer[] _received = [];
    private Observer[] _durable = [];
    private Observer[] _saving = [];
    private Observer[] _recovered = [];
    private Observer[] _stepped = [];
    private Observer[] _delivered = [];
    private Observer[] _outcomeObservers = [];
    private Observer[] _dying = [];
    private Observer[] _reverted = [];

    public void Add(Observer observer) => AddRange([observer]);

    public void AddRange(IEnumerable<Observer> observers)
    {
        _judges.AddRange(observers);
        Hook();
    }

    public void AddFacts(Observer facts)
    {
        _facts.Add(facts);
        Hook();
    }

    internal void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        foreach (var observer in _sent)
            observer.Sent(from, to, message);
    }

    internal void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        foreach (var observer in _received)
            observer.Received(to, from, message);
    }

    internal void BecameDurable(RoleHost role, IEvent change)
    {
        foreach (var observer in _durable)
            observer.BecameDurable(role, change);
    }

    internal void Saving(RoleHost role, Snapshot snapshot)
    {
        foreach (var observer in _saving)
            observer.Saving(role, snapshot);
    }

    internal void Recovered(RoleHost role)
    {
        foreach (var observer in _recovered)
            observer.Recovered(role);
    }

    internal void Stepped(RoleHost role)
    {
        foreach (var observer in _stepped)
            observer.Stepped(role);
    }

    internal void Delivered(RoleHost role, LogIndex index, Command command)
    {
        foreach (var observer in _delivered)
            observer.Delivered(role, index, command);
    }

    internal void OnOutcome(RoleHost role, IOutcome outcome)
    {
        foreach (var observer in _outcomeObservers)
            observer.OnOutcome(role, outcome);
    }

    internal void Dying(RoleHost role)
    {
        foreach (var observer in _dying)
            observer.Dying(role);
    }

    internal void Reverted(RoleHost role)
    {
        foreach (var observer in _reverted)
            observer.Reverted(role);
    }

    private void Hook()
    {
        _sent = Of(nameof(Observer.Sent));
        _received = Of(nameof(Observer.Received));
        _durable = Of(nameof(Observer.BecameDurable));
        _saving = Of(nameof(Observer.Saving));
        _recovered = Of(nameof(Observer.Recovered));
        _stepped = Of(nameof(Observer.Stepped));
        _delivered = Of(nameof(Observer.Delivered));
        _outcomeObservers = Of(nameof(Observer.OnOutcome));
        _dying = Of(nameof(Observer.Dying));
        _reverted = Of(nameof(Observer.Reverted));
    }

    private Observer[] Of(string hook) => _judges.Concat(_facts).Overriding(hook, typeof(RoleHost));
}
