using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>What a node with a partial history can report about a request whose session has ended.</summary>
public sealed class RequestOutcomeSpec
{
    private static readonly ClientId Client = new("c");

    private readonly SessionTable _table = new(new LockTable(TableLimits.Standard));
    private readonly History _history = new(100);
    private readonly Effects _effects = new();
    private long _index;

    [Fact(DisplayName = "A request dequeued at session end should be reported as never granted, even if it predates the history")]
    public void What_was_taken_out_of_the_line_should_be_known()
    {
        Open();
        var (granted, waiting) = (Acquire(1), Acquire(2));

        // A restarted node has no history from before its snapshot.
        _history.Restart(new LogIndex(_index));
        Apply(new CloseSession(Client, new SessionId(1)));

        Assert.Equal(new RequestQueryAnswer(1, RequestState.Gone, null, false, null, IsRemembered: true), Ask(waiting));
        Assert.Equal(new RequestQueryAnswer(1, RequestState.Gone, null, false, null, IsRemembered: false), Ask(granted));
    }

    [Fact(DisplayName = "A granted request should be reported as granted while it is in the history")]
    public void What_was_granted_should_be_known()
    {
        Open();
        var (granted, never) = (Acquire(1), new RequestId(new SessionId(1), 5));
        Apply(new CloseSession(Client, new SessionId(1)));

        Assert.NotNull(Ask(granted).WasGranted);
        Assert.True(Ask(granted).IsRemembered);
        Assert.Equal(new RequestQueryAnswer(1, RequestState.Gone, null, false, null, IsRemembered: true), Ask(never));
    }

    private void Open() => Apply(new OpenSession(Client, 1, TimeSpan.FromSeconds(10)));

    private RequestId Acquire(long sequence)
    {
        Apply(new SessionRequest(new SessionId(1), sequence, sequence - 1, new Acquire("x", Waits: true)));
        return new RequestId(new SessionId(1), sequence);
    }

    private void Apply(Command command)
    {
        _table.Apply(new LogIndex(++_index), command, _effects);
        foreach (var happened in _table.Events)
            _history.Add(happened);
        _table.ClearEvents();
        _effects.Clear();
    }

    private RequestQueryAnswer Ask(RequestId request) =>
        (RequestQueryAnswer)new QueryAnswers(_table.Locks, _history, new GroupSettings())
            .Answer(TimeSpan.Zero, new LogIndex(_index), new RequestQuery(Client, 1, request));
}
