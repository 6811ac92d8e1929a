using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>The sessions according to the log, derived independently of the product's table, with their state at each index.</summary>
internal sealed class ReferenceSessions
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    private readonly SortedDictionary<SessionId, SessionView> _open = [];
    private readonly Dictionary<SessionId, string> _clients = [];
    private readonly Dictionary<SessionId, ClientSecret> _secrets = [];
    private readonly Dictionary<SessionId, List<(LogIndex Index, long UpTo)>> _acknowledged = [];
    private readonly List<IReadOnlyList<ListedSession>> _states = [[]];

    /// <summary>The open sessions after the entry at an index, oldest first, with how many of their requests hold or wait.</summary>
    public IReadOnlyList<ListedSession> At(LogIndex index) => _states[(int)index.Value];

    /// <summary>The highest request whose answer a session had acknowledged at an index.</summary>
    public long AcknowledgedAt(SessionId session, LogIndex index)
    {
        var said = _acknowledged.GetValueOrDefault(session, []);
        return said.LastOrDefault(a => a.Index <= index).UpTo;
    }

    /// <summary>The client of an open or ended session.</summary>
    public string ClientOf(SessionId session) => _clients.GetValueOrDefault(session, "");

    /// <summary>The secret with which the client opened a session.</summary>
    public ClientSecret SecretOf(SessionId session) => _secrets[session];

    /// <summary>Called after the reference has applied a chosen command.</summary>
    public void Apply(LogIndex index, Command command, ReferenceLocks reference)
    {
        var session = new SessionId(index.Value);
        if (command is OpenSession open && reference.IsOpen(session))
        {
            var timeToLive = open.TimeToLive < Shortest ? Shortest : open.TimeToLive > Longest ? Longest : open.TimeToLive;
            _open.Add(session, new SessionView(session, open.Client, timeToLive));
            _clients.Add(session, open.Client.Value);
            _secrets.Add(session, open.Secret);
            _acknowledged.Add(session, [(index, 0)]);
        }

        if (command is ReportSessionIdle note && _open.TryGetValue(note.Session, out var silent))
            _open[note.Session] = silent with { Idleness = new SessionIdleness(index, note.Length) };
        if (command is SessionRequest request && _open.ContainsKey(request.Session) && IsOwn(request)
            && _acknowledged[request.Session] is [.., var last] said
            && request.Acknowledged > last.UpTo)
            said.Add((index, request.Acknowledged));
        foreach (var ended in _open.Keys.Where(s => !reference.IsOpen(s)).ToList())
            _open.Remove(ended);
        var requests = reference.Claims.CountBy(c => c.Owner.Session).ToDictionary();
        var state = _open.Values.Select(v => new ListedSession(v, requests.GetValueOrDefault(v.Session))).ToList();
        _states.Add(state.SequenceEqual(_states[^1]) ? _states[^1] : state);
    }

    private bool IsOwn(SessionRequest request) =>
        _secrets[request.Session].High == request.Secret.High && _secrets[request.Session].Low == request.Secret.Low;
}
