using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// The grants that operators have revoked, with the operators' names, until the clients acknowledge that they know. Not thread-safe.
/// </summary>
internal sealed class RevokedGrants(SessionUsage usage)
{
    private readonly SortedDictionary<SessionId, SortedDictionary<long, string>> _bySession = [];

    public int Count { get; private set; }

    public int CountOf(SessionId session) => _bySession.TryGetValue(session, out var own) ? own.Count : 0;

    /// <summary>The revoked grants of a session, oldest request first.</summary>
    public IEnumerable<KeyValuePair<long, string>> Of(SessionId session) => _bySession.TryGetValue(session, out var own) ? own : [];

    public void Add(RequestId acquire, string by)
    {
        Forget(acquire);
        if (!_bySession.TryGetValue(acquire.Session, out var own))
            _bySession.Add(acquire.Session, own = []);
        own.Add(acquire.Sequence, by);
        Count++;
        usage.AddAnswers(acquire.Session, LockFootprint.OfRevoked(by));
    }

    public void Forget(RequestId acquire)
    {
        if (!_bySession.TryGetValue(acquire.Session, out var own) || !own.Remove(acquire.Sequence, out var by))
            return;
        Count--;
        usage.AddAnswers(acquire.Session, -LockFootprint.OfRevoked(by));
        if (own.Count == 0)
            _bySession.Remove(acquire.Session);
    }

    /// <summary>The session has ended, so there is no client left to tell.</summary>
    public void End(SessionId session)
    {
        foreach (var sequence in Of(session).Select(r => r.Key).ToList())
            Forget(new RequestId(session, sequence));
    }

    public void Clear()
    {
        _bySession.Clear();
        Count = 0;
    }

    public void Write(StateWriter writer)
    {
        writer.Write(Count);
        foreach (var (session, own) in _bySession)
        {
            foreach (var (sequence, by) in own)
            {
                writer.Write(session.Value);
                writer.Write(sequence);
                writer.Write(by);
            }
        }
    }

    public void Read(StateReader reader)
    {
        Clear();
        for (var count = reader.ReadCount(); count > 0; count--)
            Add(new RequestId(new SessionId(reader.ReadNumber()), reader.ReadNumber()), reader.ReadText());
    }
}
