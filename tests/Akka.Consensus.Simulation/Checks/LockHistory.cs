using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>A lock that is held or awaited.</summary>
/// <param name="Holders">The holders, in grant order.</param>
/// <param name="Waiting">The waiters, in queue order.</param>
internal sealed record LockState(IReadOnlyList<ClaimView> Holders, IReadOnlyList<ClaimView> Waiting)
{
    /// <summary>The permits of a semaphore; 0 for a lock.</summary>
    public int Permits { get; init; }

    public RequestId Holder => Holders[0].Owner;

    public FencingToken Token => Holders[0].Token;

    /// <summary>An owner's claim on the lock; null if it does not hold it.</summary>
    public ClaimView? Of(RequestId owner)
    {
        foreach (var holder in Holders)
        {
            if (holder.Owner == owner)
                return holder;
        }

        return null;
    }
}

/// <summary>
/// The effect of one chosen command on the locks: the actual one in the product's table, and the expected one in the reference.
/// </summary>
internal sealed record LockStep(LogIndex Index, Command Command, IReadOnlyDictionary<string, LockState> Before,
    IReadOnlyDictionary<string, LockState> After, SessionView? Ended, IReadOnlyList<SessionAnswer> Answers,
    ReferenceLocks Reference, IReadOnlyList<ExpectedAnswer> Expected)
{
    /// <summary>The events that the product's table reported.</summary>
    public required IReadOnlyList<LockEvent> Events { get; init; }

    /// <summary>Whether the command is a request that has not been answered before.</summary>
    public required bool IsFirst { get; init; }

    /// <summary>The lock delays that begin with this command, according to the reference.</summary>
    public required IReadOnlyList<ReferenceLoss> Losses { get; init; }

    /// <summary>The lock whose lock delay has ended; null for none.</summary>
    public required string? EndedDelay { get; init; }
}

/// <summary>
/// Applies each chosen command once to the table under test and to the reference, and records every state, which is what a replica may show
/// at that index. The table must equal the reference in every field, or L1, L6 or L15 is violated.
/// </summary>
/// <param name="table">The table.</param>
/// <param name="limits">The limits that the table must enforce.</param>
internal sealed class LockHistory(SessionTable table, TableLimits limits)
{
    private static readonly Dictionary<string, LockState> Nobody = [];

    private readonly ReferenceLocks _reference = new(limits);
    private readonly ReferenceLosses _losses = new();
    private readonly Dictionary<ulong, LogIndex> _answeredAt = [];
    private readonly Dictionary<RequestId, Answer> _answers = [];
    private readonly List<IReadOnlyDictionary<string,
        LockState>> _states = [new SortedDictionary<string, LockState>(StringComparer.Ordinal)];
    private readonly List<IReadOnlyDictionary<string, LockState>> _awaited = [Nobody];
    private readonly List<IReadOnlyList<ReferenceLoss>> _keptBack = [[]];
    private readonly List<FencingToken> _highest = [default];
    private readonly List<LockEvent> _events = [];
    private readonly Dictionary<RequestId, List<LockEvent>> _grants = [];
    private readonly List<Fingerprint> _fingerprints = [Fingerprint.Empty];
    private readonly Effects _effects = new();

    /// <summary>The table with all chosen commands applied.</summary>
    public SessionTable Table => table;

    public ReferenceLocks Reference => _reference;

    public ReferenceSessions Sessions { get; } = new();

    /// <summary>All lock events, in log order.</summary>
    public IReadOnlyList<LockEvent> Events => _events;

    /// <summary>The first answer to each request that was answered.</summary>
    public IReadOnlyDictionary<RequestId, Answer> Answers => _answers;

    /// <summary>The grants of a request in the history: one token for each of its locks.</summary>
    public IReadOnlyList<LockEvent> GrantsOf(RequestId owner) => _grants.GetValueOrDefault(owner) ?? [];

    /// <summary>The locks that are held after the entry at an index.</summary>
    public IReadOnlyDictionary<string, LockState> At(LogIndex index) => _states[(int)index.Value];

    /// <summary>The holders and waiters of a lock after the entry at an index.</summary>
    public LockState LineAt(LogIndex index, string name) =>
        At(index).TryGetValue(name, out var held) ? held : _awaited[(int)index.Value].GetValueOrDefault(name) ?? new LockState([], []);

    /// <summary>The locks that are held or awaited after the entry at an index.</summary>
    public IEnumerable<string> NamesAt(LogIndex index) => At(index).Keys.Concat(_awaited[(int)index.Value].Keys);

    /// <summary>The lock delays in effect after the entry at an index.</summary>
    public IEnumerable<ReferenceLoss> KeptBackAt(LogIndex index) => _keptBack[(int)index.Value];

    /// <summary>The highest token that was granted up to the entry at an index.</summary>
    public FencingToken HighestTokenAt(LogIndex index) => _highest[(int)index.Value];

    /// <summary>Whether a request waits after the entry at an index.</summary>
    public bool IsAwaitedAt(LogIndex index, RequestId owner) =>
        At(index).Values.Concat(_awaited[(int)index.Value].Values).Any(s => s.Waiting.Any(w => w.Owner == owner));

    /// <summary>The log's fingerprint after the entry at an index.</summary>
    public Fingerprint FingerprintAt(LogIndex index) => _fingerprints[(int)index.Value];

    /// <summary>The first index at which this answer was given; null if it never was.</summary>
    public LogIndex? AnsweredAt(SessionAnswer answer) => _answeredAt.TryGetValue(ContentHash.Of(answer), out var index) ? index : null;

    public LockStep Apply(LogIndex index, Command command)
    {
        var before = _states[^1];
        var ended = table.Apply(index, command, _effects);
        table.Answer(_effects);
        IReadOnlyList<LockEvent> events = [.. table.Events];
        table.ClearEvents();
        _events.AddRange(events);
        foreach (var grant in events.Where(e => e.Kind == LockEventKind.Granted))
        {
            if (!_grants.TryGetValue(grant.Owner, out var grants))
                _grants.Add(grant.Owner, grants = []);
            grants.Add(grant);
        }

        var answers = _effects.Items.Select(e => e.Message).OfType<SessionAnswers>().SelectMany(a => a.Items).ToList();
        var refusal = new ByteRefusal(_effects.Items.Select(e => e.Message).OfType<SessionRefused>().FirstOrDefault()?.Limit,
            command is SessionRequest asked ? answers.FirstOrDefault(a => a.Session == asked.Session && a.Sequence == asked.Sequence)
                .Answer : null, ended is not null);
        var expected = _reference.Apply(index, command, (name, owner) => before.TryGetValue(name, out var held)
            ? held.Of(owner)?.Token : null, refusal);
        Sessions.Apply(index, command, _reference);
        var (losses, endedDelay) = _losses.Apply(index, command, before, _reference);
        _effects.Clear();
        foreach (var answer in answers)
            _answeredAt.TryAdd(ContentHash.Of(answer), index);
        var isFirst = Remember(command, answers);
        _states.Add(View(table.Locks));
        _awaited.Add(Awaited());
        _keptBack.Add(losses.Count > 0 || endedDelay is not null ? [.. _losses.KeptBack] : _keptBack[^1]);
        _highest.Add(_states[^1].Values.SelectMany(s => s.Holders).Select(h => h.Token).Append(_highest[^1]).Max());
        var fingerprint = _fingerprints[^1];
        command.AddTo(ref fingerprint);
        _fingerprints.Add(fingerprint);
        return new LockStep(index, command, before, _states[^1], ended, answers, _reference, expected)
        {
            Events = events,
            IsFirst = isFirst,
            Losses = losses,
            EndedDelay = endedDelay,
        };
    }

    private bool Remember(Command command, List<SessionAnswer> answers)
    {
        if (command is not SessionRequest request)
            return false;
        var found = answers.FindIndex(a => a.Session == request.Session && a.Sequence == request.Sequence);
        return found >= 0 && _answers.TryAdd(new RequestId(request.Session, request.Sequence), answers[found].Answer);
    }

    private SortedDictionary<string, LockState> View(LockTable locks)
    {
        var states = new SortedDictionary<string, LockState>(StringComparer.Ordinal);
        foreach (var view in locks.View(null, ""))
            states.Add(view.Name, StateOf(view.Name));
        return states;
    }

    private Dictionary<string, LockState> Awaited()
    {
        var names = _reference.Awaited.Where(n => !_states[^1].ContainsKey(n)).ToList();
        return names.Count == 0 ? Nobody : names.ToDictionary(n => n, StateOf);
    }

    private LockState StateOf(string name)
    {
        var claim = _reference.Holders(name).Concat(_reference.Waiting(name)).FirstOrDefault();
        return new LockState([.. table.Locks.HoldersOf(name).Select(WithoutTime)], [.. table.Locks.WaitingFor(name).Select(WithoutTime)])
        {
            Permits = claim?.Demand(name).Permits ?? 0,
        };
    }

    /// <summary>Removes the time since which a claim holds or waits: each replica measures it by its own clock.</summary>
    private static ClaimView WithoutTime(ClaimView claim) => claim with { Since = null };
}
