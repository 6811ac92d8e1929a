using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Inspection;

/// <summary>Finds the clients of the sessions in events.</summary>
internal sealed class ClientNames(IReplicatedLocks locks)
{
    // Events of sessions have no lock name.
    private const string OfSessions = "";

    // If there are more, all are forgotten and looked up again.
    private const int MostNames = 65_536;

    private readonly Dictionary<SessionId, string?> _names = [];

    /// <summary>The client of a session; null if it is no longer known.</summary>
    public string? Find(SessionId session) => _names.GetValueOrDefault(session);

    /// <summary>Looks up all sessions in the events. A session that no node remembers stays without a name.</summary>
    public async Task LearnAsync(IReadOnlyList<LockEvent> events, CancellationToken stop)
    {
        if (_names.Count > MostNames)
            _names.Clear();
        Update(events);
        if (Missing(events) is { Count: > 0 } missing)
            await LearnFromHistoryAsync(missing, stop).ConfigureAwait(false);
        if (Missing(events) is not { Count: > 0 } still)
            return;
        foreach (var open in await locks.ListSessionsAsync(timeout: null, stop).ConfigureAwait(false))
            _names[new SessionId(open.Session)] = open.Client;
        foreach (var unknown in still)
            _names.TryAdd(unknown, null);
    }

    // A session's id is the log index at which it was opened. The answer also contains other sessions that were opened soon afterwards.
    private async Task LearnFromHistoryAsync(HashSet<SessionId> missing, CancellationToken stop)
    {
        var reader = new EventReader(locks, OfSessions);
        while (missing.Count > 0)
        {
            var first = missing.MinBy(s => s.Value);
            Update((await reader.NextAsync(EventPosition.After(new LogIndex(first.Value - 1)), stop).ConfigureAwait(false)).Events);
            missing.ExceptWith(_names.Keys);
            missing.Remove(first);
        }
    }

    private void Update(IReadOnlyList<LockEvent> events)
    {
        foreach (var happened in events.Where(e => e.Kind is LockEventKind.Opened or LockEventKind.Closed or LockEventKind.Expired))
            _names[happened.Owner.Session] = happened.Text;
    }

    private HashSet<SessionId> Missing(IReadOnlyList<LockEvent> events) =>
        [.. events.Select(e => e.Owner.Session).Where(s => s != default && !_names.ContainsKey(s))];
}
