using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>A lock table with its own log indexes and request numbers: the first request of session 1 is (1, 1).</summary>
internal sealed class TableOfLocks(LockTable table)
{
    private readonly Dictionary<long, long> _sequences = [];
    private long _index;

    public TableOfLocks(TableLimits? limits = null)
        : this(new LockTable(limits ?? TableLimits.Standard))
    {
    }

    public LockTable Table => table;

    public LogIndex Last => new(_index);

    /// <summary>The queued requests that were granted, in order.</summary>
    public List<RequestId> Served => [.. Table.Notices.Where(n => n.Answer is Granted).Select(n => n.Owner)];

    public (Answer Answer, RequestId Owner) Ask(long session, Acquire request)
    {
        var owner = new RequestId(new SessionId(session), _sequences[session] = _sequences.GetValueOrDefault(session) + 1);
        return (Table.Acquire(Next(), owner, request, s => $"client {s}"), owner);
    }

    public RequestId Hold(long session, Acquire request)
    {
        var (answer, owner) = Ask(session, request);
        return answer is Granted ? owner : throw new InvalidOperationException($"{request} gets {answer}");
    }

    public RequestId Wait(long session, Acquire request)
    {
        var (answer, owner) = Ask(session, request);
        return answer is Queued ? owner : throw new InvalidOperationException($"{request} gets {answer}");
    }

    public Answer Release(RequestId owner, string name = "x", string? note = null) => Table.Release(Next(), owner.Session,
        new Release(name, owner.Sequence, Table.GrantOf(owner)?.Token ?? default) { Note = note });

    public Answer Cancel(RequestId owner, string name = "x") =>
        Table.Cancel(Next(), owner.Session, new CancelAcquire(name, owner.Sequence));

    public void End(long session, bool isLost = true) => Table.EndSession(Next(), new SessionId(session), isLost);

    public LogIndex Next() => new(++_index);

    public static Acquire Whole(string name = "x", long party = 0) => new(name, Waits: true) { OwnerId = party };

    public static Acquire Part(string name = "x", long party = 0) => Whole(name, party) with { Mode = LockMode.Shared };

    public static Acquire Permits(int count, int permits, long party = 0) =>
        new("pool", Waits: true) { Mode = LockMode.Permits, Count = count, Permits = permits, OwnerId = party };

    public static Acquire Both(string first, string second, long party = 0) =>
        Whole(first, party) with { Others = [new LockDemand(second)] };
}
