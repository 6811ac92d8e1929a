namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>The clients that wait for the value of a register. Not thread-safe.</summary>
internal sealed class Waiters(RegisterLimits limits)
{
    // The proposer may have restarted and lost the requests.
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<InstanceId, List<Waiter>> _byInstance = [];
    private long _questions;
    private TimeSpan _remindedAt;

    private readonly record struct Waiter(RoleAddress Client, long Number, TimeSpan Since, Value? Own, IReply? IfOpen, long Question);

    /// <summary>The number of waiting clients.</summary>
    public int Count { get; private set; }

    /// <summary>The space that the registers will take in which clients wait for a value of their own.</summary>
    public RegisterSpace Proposed { get; private set; }

    /// <summary>Whether no further client may wait.</summary>
    public bool IsFull => Count >= limits.Waiting;

    /// <summary>Starts numbering questions. The numbers differ from those before a restart, so that late answers do not match.</summary>
    public void Start(TimeSpan now) => _questions = now.Ticks;

    /// <summary>The space that a register will take in which clients wait for a value of their own; zero if none does.</summary>
    public RegisterSpace ProposedIn(InstanceId instance) => Measure(instance, _byInstance.GetValueOrDefault(instance) ?? []);

    /// <summary>Adds a waiting client. A retry replaces the earlier request.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="instance">The register.</param>
    /// <param name="request">The client's request.</param>
    /// <param name="ifOpen">The answer to the client if nothing is chosen; null to propose its own value then.</param>
    /// <returns>The message to the proposer.</returns>
    public IMessage Add(TimeSpan now, InstanceId instance, RegisterRequest request, IReply? ifOpen)
    {
        var client = RoleAddress.Client(request.Client);
        Take(instance, w => w.Client == client && w.Number == request.Number);
        var own = ifOpen is null ? ((Decide)request).Value : null;
        var waiter = new Waiter(client, request.Number, now, own, ifOpen, ++_questions);
        if (!_byInstance.TryGetValue(instance, out var waiters))
            _byInstance.Add(instance, waiters = []);
        Proposed -= Measure(instance, waiters);
        waiters.Add(waiter);
        Proposed += Measure(instance, waiters);
        Count++;
        return Ask(instance, waiter);
    }

    /// <summary>Removes and returns the clients that wait for a register's value.</summary>
    public IReadOnlyList<(RoleAddress Client, long Number)> TakeAll(InstanceId instance) =>
        [.. Take(instance, _ => true).Select(w => (w.Client, w.Number))];

    /// <summary>Removes and returns the clients whose question is answered because nothing is chosen, with their answers.</summary>
    public IReadOnlyList<(RoleAddress Client, IReply Answer)> TakeReaders(Open open) =>
        [.. Take(open.Instance, w => w.IfOpen is not null && w.Question <= open.Number).Select(w => (w.Client, w.IfOpen!))];

    /// <summary>The messages to repeat to the proposer, once per second. Also drops clients that have waited too long.</summary>
    public IReadOnlyList<IMessage> Remind(TimeSpan now)
    {
        if (now - _remindedAt < ReminderInterval)
            return [];
        _remindedAt = now;
        foreach (var instance in _byInstance.Keys.ToList())
            Take(instance, w => now - w.Since >= limits.Patience);
        return [.. _byInstance.SelectMany(b => b.Value.Where(w => w.Own is null).TakeLast(1)
            .Concat(b.Value.Where(w => w.Own is not null).Take(1))
            .Select(w => Ask(b.Key, w)))];
    }

    private static IMessage Ask(InstanceId instance, Waiter waiter) =>
        waiter.Own is { } own ? new Propose(instance, own) : new Find(instance, waiter.Question);

    /// <summary>Only one of the values can be chosen. It may be the largest.</summary>
    private static RegisterSpace Measure(InstanceId instance, List<Waiter> waiters) =>
        waiters.Select(w => w.Own).OfType<Value>().MaxBy(v => v.Length) is { } largest ? RegisterSpace.Of(instance, largest) : default;

    private List<Waiter> Take(InstanceId instance, Predicate<Waiter> which)
    {
        if (!_byInstance.TryGetValue(instance, out var waiters))
            return [];
        var taken = waiters.FindAll(which);
        Proposed -= Measure(instance, waiters);
        Count -= waiters.RemoveAll(which);
        Proposed += Measure(instance, waiters);
        if (waiters.Count == 0)
            _byInstance.Remove(instance);
        return taken;
    }
}
