using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>The results of deferred commands that their clients have not acknowledged. Not thread-safe.</summary>
internal sealed class PendingResults
{
    // A request is here from the moment it is taken. Its result is null until a lane has it.
    private readonly SortedDictionary<SessionId, SortedList<long, Answer?>> _sessions = [];

    /// <summary>The size of the results.</summary>
    public long Bytes { get; private set; }

    /// <summary>All requests, in order, with their results.</summary>
    public IEnumerable<(RequestId Id, Answer? Result)> All =>
        _sessions.SelectMany(s => s.Value.Select(r => (new RequestId(s.Key, r.Key), r.Value)));

    /// <summary>A command was taken.</summary>
    public void Expect(RequestId id)
    {
        if (!_sessions.TryGetValue(id.Session, out var results))
            _sessions.Add(id.Session, results = []);
        results.Add(id.Sequence, null);
    }

    /// <summary>Stores a result.</summary>
    /// <returns>False if the request has one already, or nobody waits for it.</returns>
    public bool Fill(RequestId id, Answer result)
    {
        if (!_sessions.TryGetValue(id.Session, out var results) || !results.TryGetValue(id.Sequence, out var known) || known is not null)
            return false;
        results[id.Sequence] = result;
        Bytes += result.CountBytes();
        return true;
    }

    public Answer? Find(RequestId id) => _sessions.GetValueOrDefault(id.Session)?.GetValueOrDefault(id.Sequence);

    /// <summary>Drops the requests of a session up to a number.</summary>
    public void Remove(SessionId session, long upTo)
    {
        if (!_sessions.TryGetValue(session, out var results))
            return;
        for (; results.Count > 0 && results.GetKeyAtIndex(0) <= upTo; results.RemoveAt(0))
            Bytes -= results.GetValueAtIndex(0)?.CountBytes() ?? 0;
        if (results.Count == 0)
            _sessions.Remove(session);
    }
}
