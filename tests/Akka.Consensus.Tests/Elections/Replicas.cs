using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Elections;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Tests.Elections;

/// <summary>
/// Fake nodes that each retain part of the history of one election. Each may lag and may discard old events. Thread-safe.
/// </summary>
internal sealed class Replicas(Random random, int count) : IElectionLog
{
    private readonly Lock _gate = new();
    private readonly List<LockEvent> _all = [];
    private readonly EventPosition[] _since = new EventPosition[count];
    private readonly EventPosition[] _upTo = new EventPosition[count];
    private long _index;

    /// <summary>The changes that an observer should see.</summary>
    public List<LeaderChange> Changes { get; } = [];

    /// <summary>The current leader.</summary>
    public ElectedLeader? Leader { get; private set; }

    public int Epoch { get; private set; }

    /// <summary>Called before each answer.</summary>
    public Action OnAsked { get; set; } = () => { };

    /// <summary>How often a node was behind the observer.</summary>
    public int Lagging { get; private set; }

    /// <summary>Appends a random log entry, which concerns another lock, or elects, removes or replaces a leader.</summary>
    public void Happen()
    {
        using var scope = _gate.EnterScope();
        var index = new LogIndex(++_index);
        if (random.Next(3) == 0)
            return;
        var part = 0;
        if (Leader is { } old)
        {
            var (kind, change) = random.Next(3) switch
            {
                0 => (LockEventKind.Released, LeaderChangeKind.Resigned),
                1 => (LockEventKind.Lost, LeaderChangeKind.Lost),
                _ => (LockEventKind.Revoked, LeaderChangeKind.Removed),
            };
            Add(new LockEvent(index, kind, "x", default, old.Term, old.Value) { Part = ++part }, change, null);
        }

        if (part == 0 || random.Next(2) == 0)
        {
            var leader = new ElectedLeader(new FencingToken(index.Value), $"at {index}");
            Add(new LockEvent(index, LockEventKind.Granted, "x", default, leader.Term, leader.Value) { Part = ++part },
                LeaderChangeKind.Elected, leader);
        }

        _all.Add(new LockEvent(index, LockEventKind.Queued, "x", default, default, null) { Part = ++part });
    }

    /// <summary>Appends a log entry for another lock.</summary>
    public void Pass()
    {
        using var scope = _gate.EnterScope();
        _index++;
    }

    /// <summary>Advances a node to the given index, or to the end of the log.</summary>
    public void CatchUp(int node, long index = long.MaxValue)
    {
        using var scope = _gate.EnterScope();
        _upTo[node] = Later(_upTo[node], EventPosition.After(new LogIndex(Math.Min(index, _index))));
    }

    /// <summary>Restarts a node from a snapshot at its current position, which discards its events.</summary>
    public void Forget(int node)
    {
        using var scope = _gate.EnterScope();
        _since[node] = _upTo[node];
    }

    /// <summary>Replaces the group with a restored one, whose log is equally long and which has no elected leader.</summary>
    public void Restore()
    {
        using var scope = _gate.EnterScope();
        _all.Clear();
        Leader = null;
        Epoch++;
    }

    public Task<EventPosition> StartAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Read(EventPosition.End, isNewest: false).UpTo);

    public Task<EventPage> ReadAsync(EventPosition after, CancellationToken cancellationToken) =>
        Task.FromResult(Read(after, isNewest: true));

    public async Task<EventPage> WaitAsync(EventPosition after, CancellationToken cancellationToken)
    {
        // An empty page returns immediately here, so the observer must not keep the test's thread.
        await Task.Yield();
        return Read(after, isNewest: false);
    }

    public Task<IReadOnlyList<Func<Task<EventPage>>>> OthersAsync(EventPosition after, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Func<Task<EventPage>>>>([.. Enumerable.Range(0,
            count).Select(n => (Func<Task<EventPage>>)(() => Task.FromResult(Page(n, after))))]);

    public Task<ElectedLeader?> LeaderAsync(CancellationToken cancellationToken)
    {
        OnAsked();
        return Task.FromResult(Leader);
    }

    private EventPage Read(EventPosition after, bool isNewest)
    {
        OnAsked();
        var node = random.Next(count);
        if (isNewest)
            CatchUp(node);
        return Page(node, after);
    }

    /// <summary>Returns one page of a response. A page has at most two events here.</summary>
    private EventPage Page(int node, EventPosition after)
    {
        using var scope = _gate.EnterScope();
        var (since, upTo) = (_since[node], _upTo[node]);
        if (after.Index.Value < long.MaxValue && upTo < after)
            Lagging++;
        var found = _all.Where(e => e.Position > after && e.Position > since && e.Position <= upTo).Take(3).ToList();
        return found.Count < 3
            ? new EventPage(since, upTo, found, IsComplete: true) : new EventPage(since, found[1].Position, found[..2], IsComplete: false);
    }

    private void Add(LockEvent happened, LeaderChangeKind change, ElectedLeader? leader)
    {
        _all.Add(happened);
        Leader = leader;
        Changes.Add(new LeaderChange(change, leader));
    }

    private static EventPosition Later(EventPosition left, EventPosition right) => left > right ? left : right;
}
