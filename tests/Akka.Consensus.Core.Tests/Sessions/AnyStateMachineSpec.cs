using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Sessions;

/// <summary>Sessions work with any state machine, not only with locks. These tests use a counter.</summary>
public sealed class AnyStateMachineSpec
{
    private static readonly ClientId Client = new("c");

    private readonly Effects _effects = new();

    [Fact(DisplayName = "A request to any state machine should be applied once, even if it is logged again or after a snapshot")]
    public void A_request_should_be_carried_out_once()
    {
        var (table, sum) = NewTable();
        Apply(table, 1, new OpenSession(Client, 1, TimeSpan.FromSeconds(10)));

        Assert.Equal(new Sum(5), Ask(table, 2, sequence: 1, new Add(5)));
        Assert.Equal(new Sum(5), Ask(table, 3, sequence: 1, new Add(5)));

        var writer = new StateWriter();
        table.Write(writer);
        var (restored, other) = NewTable();
        restored.Read(new LogIndex(3), new StateReader(writer.ToArray()));
        Assert.Equal(new Sum(5), Ask(restored, 4, sequence: 1, new Add(5)));
        Assert.Equal(new Sum(7), Ask(restored, 5, sequence: 2, new Add(2)));
        Assert.Equal((5, 7), (sum.Value, other.Value));
    }

    private static (SessionTable Table, Counter Counter) NewTable()
    {
        var counter = new Counter();
        return (new SessionTable(counter), counter);
    }

    private Answer Ask(SessionTable table, long index, long sequence, Request request) =>
        Apply(table, index, new SessionRequest(new SessionId(1), sequence, 0, request)).OfType<SessionAnswers>().Single().Items.Single()
            .Answer;

    private List<IMessage> Apply(SessionTable table, long index, Command command)
    {
        _effects.Clear();
        table.Apply(TimeSpan.Zero, new LogIndex(index), command, _effects);
        table.FlushAnswers(_effects);
        return [.. _effects.Items.Select(e => e.Message!)];
    }

    private sealed record Add(long Number) : Request
    {
        public override int Size => 16;

        public override bool IsBounded => true;

        public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(Number);
    }

    private sealed record Sum(long Number) : Answer;

    private sealed class Counter : IRequestStateMachine
    {
        public long Value { get; private set; }

        public SessionLimits Limits { get; } = new();

        public SessionUsage Usage { get; } = new();

        public QueryLimits Queries { get; } = new();

        public TimeSpan Now { get; set; }

        public Answer Apply(LogIndex index, RequestId id, Request request) => new Sum(Value += ((Add)request).Number);

        public void Apply(LogIndex index, Command command) => throw new InvariantException("there are none");

        public void Opened(LogIndex index, SessionView session)
        {
        }

        public void Ended(LogIndex index, SessionView session, SessionEnd how, string? by)
        {
        }

        public IReadOnlyList<Notice> TakeNotices() => [];

        public IEnumerable<Notice> Remind(SessionId session, IReadOnlyList<long> waiting) => [];

        public int CountOf(SessionId session) => 0;

        public ReplicaAnswer Answer(TimeSpan now, LogIndex applied, Query query) => throw new InvariantException("there are none");

        public IEnumerable<IWatched> Watched() => [];

        public IEnumerable<IWatched> TakeChanges() => [];

        public void Write(StateWriter writer, Answer answer) => writer.Write(((Sum)answer).Number);

        public Answer ReadAnswer(StateReader reader) => new Sum(reader.ReadNumber());

        public void Write(StateWriter writer) => writer.Write(Value);

        public void Forget() => Value = 0;

        public void Read(LogIndex index, StateReader reader) => Value = reader.ReadNumber();
    }
}
