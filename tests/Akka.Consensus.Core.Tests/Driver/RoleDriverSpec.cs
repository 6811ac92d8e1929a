using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Driver;

/// <summary>The order in which the driver gives a core's effects to its host.</summary>
public sealed class RoleDriverSpec
{
    private const int MaxBacklog = 4;

    private static readonly RoleAddress Self = RoleAddress.Acceptor(new NodeId("a"));
    private static readonly RoleAddress Other = RoleAddress.Proposer(new NodeId("b"));

    private readonly Host _host = new();
    private readonly TickedCore _core = new();
    private readonly Backlog _backlog = new(Self.Node, MaxBacklog, () => 0);
    private readonly List<long> _deletions = [];
    private readonly RoleDriver _driver;

    public RoleDriverSpec()
    {
        _driver = new RoleDriver(Self, _core, _host, _backlog, new JournalSweeper(_deletions.Add));
        _driver.Start(TimeSpan.Zero);
    }

    private Effects Effects => _driver.Effects;

    [Fact]
    public void A_vote_should_leave_when_the_events_before_it_are_durable_and_not_wait_for_later_ones()
    {
        var (first, second, third, vote, hint) = (new Event(1), new Event(2), new Event(3), new Message("vote"), new Message("hint"));
        Effects.Persist(first);
        Effects.Persist(second);
        Effects.SendWhenDurable(Other, vote);
        Effects.Persist(third);
        Effects.Send(Other, hint);
        _driver.Execute();

        _driver.Written(1, first);
        Assert.Equal([first, second, third, hint], _host.Calls);

        _driver.Written(2, second);
        Assert.Equal([first, second, third, hint, vote], _host.Calls);
    }

    [Fact]
    public void A_repeated_vote_should_wait_for_the_event_of_an_earlier_step()
    {
        var (stored, vote) = (new Event(1), new Message("vote"));
        Effects.Persist(stored);
        _driver.Execute();

        Effects.SendWhenDurable(Other, vote);
        _driver.Execute();
        Assert.Equal([stored], _host.Calls);

        _driver.Written(1, stored);
        Assert.Equal([stored, vote], _host.Calls);
    }

    [Fact]
    public void A_postponed_cleanup_should_be_written_before_the_next_event_or_vote_or_at_the_next_tick()
    {
        var (first, second, third, change) = (new Cleanup(1), new Cleanup(2), new Cleanup(3), new Event(1));
        Effects.Persist(first);
        _driver.Execute();
        Assert.Empty(_host.Calls);
        Assert.Equal(Pace.Busy, _driver.Pace);

        _driver.Tick(TimeSpan.Zero);
        _driver.Written(1, first);
        Assert.Equal(Pace.Idle, _driver.Pace);

        Effects.Persist(second);
        Effects.SendWhenDurable(Other, new Message("vote"));
        Effects.Persist(third);
        Effects.Persist(change);
        _driver.Execute();
        Assert.Equal([first, second, third, change], _host.Calls);
    }

    [Fact]
    public void Only_a_durable_checkpoint_should_delete_the_rows_before_it()
    {
        var (change, checkpoint) = (new Event(1), new Checkpoint());
        Effects.Persist(change);
        Effects.Persist(checkpoint);
        _driver.Execute();
        _driver.Written(1, change);
        Assert.Empty(_deletions);

        _driver.Written(2, checkpoint);

        Assert.Equal([1], _deletions);
    }

    [Fact]
    public void Snapshots_should_be_stored_one_at_a_time_and_in_order()
    {
        var (older, newer) = (Snapshot.Of(new LogIndex(1), default, []), Snapshot.Of(new LogIndex(2), default, []));
        Effects.Save(older);
        Effects.Save(newer);
        _driver.Execute();
        Assert.Equal([older], _host.Calls);

        _driver.Saved(TimeSpan.Zero, isDurable: false);
        _driver.Saved(TimeSpan.Zero, isDurable: true);

        Assert.Equal([older, newer], _host.Calls);
        Assert.Equal([new SnapshotSaved(older.Index, IsDurable: false), new SnapshotSaved(newer.Index, IsDurable: true)], _core.Received);
    }

    [Fact]
    public void A_role_whose_journal_hangs_should_get_no_ticks_but_hear_its_own_node_and_keep_sessions_alive()
    {
        var stored = new Event(1);
        Effects.Persist(stored);
        for (var i = 1; i < MaxBacklog; i++)
            Effects.SendWhenDurable(Other, new Message("vote"));
        _driver.Execute();

        _driver.Tick(TimeSpan.Zero);

        Assert.Equal(0, _core.Ticks);
        Assert.True(_backlog.ShouldDrop(Other, new Heartbeat(), isRecovering: false));
        Assert.False(_backlog.ShouldDrop(Other, new GetAcceptedBallot(Ballot.Zero, 1), isRecovering: false));
        Assert.False(_backlog.ShouldDrop(RoleAddress.Learner(Self.Node), new LearnerStarted(), isRecovering: false));

        _driver.Written(1, stored);
        _driver.Tick(TimeSpan.Zero);
        Assert.Equal(1, _core.Ticks);
    }

    private sealed record Event(int Number) : IEvent;

    private sealed record Cleanup(int Number) : ICleanup;

    private sealed record Checkpoint : ICheckpoint;

    private sealed record Message(string Name) : IMessage;

    private sealed class TickedCore : IRole
    {
        public List<IMessage> Received { get; } = [];

        public int Ticks { get; private set; }

        public Pace Pace => Pace.Idle;

        public void Recover(IEvent stored)
        {
        }

        public void Start(TimeSpan now, Effects effects)
        {
        }

        public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects) => Received.Add(message);

        public void Tick(TimeSpan now, Effects effects) => Ticks++;
    }

    private sealed class Host : IRoleHost
    {
        public List<object> Calls { get; } = [];

        public void Append(IEvent change) => Calls.Add(change);

        public void Save(Snapshot snapshot) => Calls.Add(snapshot);

        public void ScheduleDeletion(Action delete) => delete();

        public void Send(RoleAddress to, IMessage message) => Calls.Add(message);

        public void Tell(IOutcome outcome) => Calls.Add(outcome);

        public void Run(Job job) => Calls.Add(job);

        public void Remind(Reminder reminder) => Calls.Add(reminder);
    }
}
