using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// L16: the history records each event exactly once, and nothing else. The expected events are derived from the holders and waiters before
/// and after each entry.
/// </summary>
internal sealed class HistoryIsTrue(Watch watch) : LogChecker(watch)
{
    private Dictionary<(RequestId Owner, string Name), ReferenceClaim> _held = [];
    private Dictionary<(RequestId Owner, string Name), ReferenceClaim> _waiting = [];
    private readonly HashSet<SessionId> _open = [];

    public override string Id => "L16";

    public override void Chosen(LockStep step)
    {
        var held = ByOwner(step.Reference.Held, step.Reference.Holders);
        var waiting = ByOwner(step.Reference.Awaited, step.Reference.Waiting);
        var expected = new List<LockEvent>();
        AddSession(step, expected);
        foreach (var ((owner, name), claim) in _waiting)
        {
            if (!waiting.ContainsKey((owner, name)) && !held.ContainsKey((owner, name)))
                expected.Add(new LockEvent(step.Index, LockEventKind.Cancelled, name, owner, default, claim.Request.Value));
        }

        foreach (var ((owner, name), claim) in _held)
        {
            if (!held.ContainsKey((owner, name)))
                expected.Add(Leaving(step, owner, name, claim));
        }

        foreach (var ((owner, name), claim) in held)
        {
            if (!_held.ContainsKey((owner, name)))
                expected.Add(new LockEvent(step.Index, LockEventKind.Granted, name, owner, step.After[name].Of(owner)?.Token ?? default,
                    claim.Request.Value));
        }

        foreach (var ((owner, name), claim) in waiting)
        {
            if (!_waiting.ContainsKey((owner, name)))
                expected.Add(new LockEvent(step.Index, LockEventKind.Queued, name, owner, default, claim.Request.Value));
        }

        (_held, _waiting) = (held, waiting);
        AddOthers(step, expected);
        var parts = Enumerable.Range(1, step.Events.Count);
        if (!step.Events.Select(e => e.Part).SequenceEqual(parts) || !Sorted(step.Events).SequenceEqual(Sorted(expected)))
        {
            throw Broken($"of {step.Index} {step.Command} the history says [{string.Join(", ", step.Events)}]; "
                + $"what happened is [{string.Join(", ", expected)}]");
        }
    }

    private static Dictionary<(RequestId, string), ReferenceClaim> ByOwner(IEnumerable<string> names,
        Func<string, IReadOnlyList<ReferenceClaim>> claims) =>
        names.SelectMany(n => claims(n).Select(c => (Name: n, Claim: c))).ToDictionary(c => (c.Claim.Owner, c.Name), c => c.Claim);

    private static IEnumerable<LockEvent> Sorted(IEnumerable<LockEvent> events) => events.Select(e => e with { Part = 0 })
        .OrderBy(e => e.Kind).ThenBy(e => e.Name, StringComparer.Ordinal).ThenBy(e => e.Owner.Session).ThenBy(e => e.Owner.Sequence);

    private void AddSession(LockStep step, List<LockEvent> expected)
    {
        switch (step.Command)
        {
            case OpenSession open when step.Reference.IsOpen(new SessionId(step.Index.Value)):
                _open.Add(new SessionId(step.Index.Value));
                Add(LockEventKind.Opened, new SessionId(step.Index.Value), open.Client.Value);
                break;
            case CloseSession close when !step.Reference.IsOpen(close.Session) && _open.Remove(close.Session):
                Add(close.IsLost ? LockEventKind.Expired : LockEventKind.Closed, close.Session,
                    Watch.Locks.Sessions.ClientOf(close.Session));
                break;
            case SessionRequest { Body: EndSession end } when !step.Reference.IsOpen(end.Session) && _open.Remove(end.Session):
                Add(LockEventKind.Ended, end.Session, end.By);
                break;
            case ExpireSession expire when _open.Remove(expire.Session):
                Add(LockEventKind.Expired, expire.Session, Watch.Locks.Sessions.ClientOf(expire.Session));
                break;
        }

        void Add(LockEventKind kind, SessionId session, string client) =>
            expected.Add(new LockEvent(step.Index, kind, "", new RequestId(session, 0), default, client));
    }

    private static LockEvent Leaving(LockStep step, RequestId owner, string name, ReferenceClaim claim)
    {
        var token = step.Before[name].Of(owner)?.Token ?? default;
        return step.Command switch
        {
            SessionRequest { Body: Release release } => new LockEvent(step.Index,
                release.IsLost ? LockEventKind.Lost : LockEventKind.Released, name, owner, token, release.Note ?? claim.Request.Value),
            SessionRequest { Body: ForceRelease force } => new LockEvent(step.Index, LockEventKind.Revoked, name, owner, token, force.By),
            ExpireSession or CloseSession { IsLost: true } or SessionRequest { Body: EndSession } =>
                new LockEvent(step.Index, LockEventKind.Lost, name, owner, token, claim.Request.Value),
            _ => new LockEvent(step.Index, LockEventKind.Released, name, owner, token, claim.Request.Value),
        };
    }

    private static void AddOthers(LockStep step, List<LockEvent> expected)
    {
        if (step.EndedDelay is { } name && step.Command is EndDelay end)
            expected.Add(new LockEvent(step.Index, LockEventKind.DelayEnded, name, default, end.Token, null));
        if (step.EndedDelay is { } freed && step.Command is SessionRequest { Body: ForceRelease force })
            expected.Add(new LockEvent(step.Index, LockEventKind.DelayEnded, freed, default, force.Token, force.By));
        if (step.Command is not SessionRequest { Body: Acquire acquire } request || !step.IsFirst)
            return;
        var owner = new RequestId(request.Session, request.Sequence);
        var refused = step.Answers.Where(a => new RequestId(a.Session, a.Sequence) == owner).Select(a => a.Answer).OfType<Deadlock>()
            .FirstOrDefault();
        if (refused is not null)
            expected.Add(new LockEvent(step.Index, LockEventKind.Deadlocked, acquire.Name, owner, default, refused.Cycle));
    }
}
