using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Xunit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Serialization;

/// <summary>Every message and stored event survives a serialization round trip.</summary>
public sealed class ConsensusSerializerSpec : IDisposable
{
    private static readonly Ballot Ballot = new(7, new NodeId("node-2"));
    private static readonly ClientId Client = new("host/1/ab");
    private static readonly SessionId Session = new(12);
    private static readonly ClientSecret Secret = new(ulong.MaxValue - 1, 2);
    private readonly ActorSystem _system = ActorSystem.Create("serialization", Consensus.DefaultConfig());

    private static readonly Command[] Commands =
    [
        new OpenSession(Client, 3, TimeSpan.FromSeconds(10)) { Secret = Secret },
        new CloseSession(Client, Session) { Secret = Secret },
        new ExpireSession(Session),
        new ReportSessionIdle(Session, TimeSpan.FromSeconds(5)),
        new SessionRequest(Session, 1, 0, new Acquire("a", Waits: true)),
        new SessionRequest(Session, 2, 1, new Acquire("ä/b", Waits: false)),
        new SessionRequest(Session, 3, 1, new Release("a", 1, new FencingToken(5))),
        new SessionRequest(Session, 4, 1, new CancelAcquire("a", 2)),
        new SessionRequest(Session, 5, 1,
            new Acquire("a", Waits: true) { Mode = LockMode.Upgradeable, OwnerId = 7, Delay = TimeSpan.FromSeconds(3), Value = "v" }),
        new SessionRequest(Session, 6, 1, new Acquire("pool", Waits: false)
        {
            Mode = LockMode.Permits,
            Count = 2,
            Permits = 5,
            Others = [new LockDemand("b", LockMode.Shared), new LockDemand("ä")],
        }),
        new SessionRequest(Session, 7, 1, new Release("a", 1, new FencingToken(5)) { Note = "to the next" }),
        new SessionRequest(Session, 9, 1, new EndSession(new SessionId(3), "an operator")),
        new SessionRequest(Session, 8, 1, new ForceRelease("a", new FencingToken(5), "an operator")),
        new EndDelay(new FencingToken(6), new LogIndex(5)),
        new InstallStateMachine("counter", "Shop.Counter"),
        new SessionRequest(Session, 10, 1, new ApplyCommand("counter", new Value([1, 2]))),
    ];

    private static readonly Command[] MachineCommands =
    [
        new CheckMachine("counter", new MachineTerms(2, "de-DE;Europe/Berlin", 3)),
        new SkipCommand("counter", new LogIndex(4)) { Request = 5 },
        new RetireMachine("counter"),
        new ForgetMachine("counter"),
        new RepairMachine("counter", new NodeId("node-1"), new LogIndex(6), -7),
        new SessionRequest(Session, 11, 1, new RefuseCommand(Refusal.Busy)),
    ];

    private static readonly MachineReport Report = new(new NodeId("node-1"), "counter", StateMachineCondition.Differs)
    {
        Problem = "it differs",
        Version = 3,
        VersionInEffect = 2,
        Bytes = 4,
        Limit = 5,
        Backlog = 6,
        Checked = new LogIndex(7),
        Digest = -8,
        SaveTime = TimeSpan.FromSeconds(9),
        IsSuspect = true,
        StuckAt = new LogIndex(10),
    };

    private static readonly Caller Caller = new("export", "0af7651916cd43dd8448eb211c80319c", "node-1") { IsStandby = true };

    private static readonly Claimant Labelled =
        new(new ClaimView(new RequestId(Session, 1), 0, LockMode.Exclusive, 0, default, null, null), "c", null) { Caller = Caller };

    public static TheoryData<object> Messages =>
    [
        new ClientCommands(Client, [new SessionRequest(Session, 1, 0, new Acquire("a", Waits: true) { Caller = Caller })]),
        new ContentionQuery(Client, 1, IsLinearizable: true),
        new ActivityQuery(Client, 1, IsLinearizable: false) { IsForwarded = true },
        new ContentionAnswer(1, [new Contended("a", 1, 2, TimeSpan.FromSeconds(3), Labelled, [new Obstacle(Labelled, "b")])], 4),
        new ActivityAnswer(1, TimeSpan.FromSeconds(2), [new PrefixCount("a/", 3, 4, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(6), 7)],
            [new SeenIncident(IncidentKind.Loss, TimeSpan.FromSeconds(8), "a", "c", "an operator", 9)]),
        new EventQueryAnswer(1, default, default, [], IsComplete: true) { Ages = [null, TimeSpan.Zero] },
        new SessionQueryAnswer(1, [new ListedSession(new SessionView(Session, Client, TimeSpan.FromSeconds(2)), 3, "node-1")], true),
        new SessionQuery(Client, 4, Session, IsLinearizable: true) { WantsExamples = true },
        new SessionQueryAnswer(1,
        [
            new ListedSession(new SessionView(Session, Client, TimeSpan.FromSeconds(2)), 3)
            {
                Examples = [new ListedRequest("a", "the export", IsHeld: true), new ListedRequest("b", null, IsHeld: false)],
            },
        ], IsComplete: true),
        new LockQuery(Client, 1, null, "x", IsLinearizable: true) { WantsUnheld = true },
        new LockQuery(Client, 1, null, "x/1", IsLinearizable: true) { Prefix = "x/" },
        new LockQueryAnswer(1, [], IsComplete: true) { Unheld = [new UnheldLock("a", 2, IsDelayed: true)] },
        new ContentionAnswer(1,
        [
            new Contended("a", 1, 2, TimeSpan.FromSeconds(3), Labelled with { MinimumAge = TimeSpan.Zero, Delay = new(5) }, [])
            {
                IsWaitedPartial = true,
            },
        ], 1),
        new Prepare(Ballot),
        new Promise(Ballot, Ballot.Zero, new LogIndex(4), LogIndex.Zero, new Fingerprint(5), Mark),
        new Accept(Ballot, new LogIndex(1), new Fingerprint(6), Commands, new LogIndex(1), new LogIndex(2), new LogIndex(3), 9),
        new Accepted(Ballot, new LogIndex(8), 9, new LogIndex(5), Mark),
        new GetAcceptedBallot(Ballot, 3),
        new AcceptedBallot(Ballot, 3, Ballot, new JournalMark(-1, 4)),
        new Reject(Ballot, new Ballot(8, new NodeId("node-1"))),
        new Commit(Ballot, new LogIndex(8), 0, new LogIndex(3)),
        new CatchUp(Ballot, new LogIndex(8), new NodeId("node-3")),
        new Fetch(Ballot, new LogIndex(8), new LogIndex(9)),
        new Fetched(Ballot, new LogIndex(8), Commands, new LogIndex(9)),
        new Chosen(new LogIndex(8), new Fingerprint(ulong.MaxValue), Commands),
        new Compacted(new LogIndex(8)),
        new FetchSnapshot(new LogIndex(8), 9),
        new SnapshotChunk(new LogIndex(8), new Fingerprint(1), 100, new Fingerprint(2), 50, [1, 2, 3], new Fingerprint(3)),
        new RegisterJournal(-1),
        new JournalRegistered(-1),
        new JournalMismatch(Mark),
        new Heartbeat(),
        new HeartbeatReply(Ballot, Ballot, IsContent: true) { Version = Versions.Second },
        new TakeOver(Ballot),
        new TakeOverRefused(Ballot),
        new ClientCommands(Client, Commands) { IsForwarded = true, Secret = Secret },
        new KeepAlive(Client, Session, 4, [1, 2]) { Secret = Secret },
        new LockQuery(Client, 1, null, "x", IsLinearizable: true) { IsForwarded = true },
        new LockQuery(Client, 1, null, "x", IsLinearizable: true) { IsCompact = true },
        new LockQuery(Client, 1, "one", "", IsLinearizable: false),
        new LockQuery(Client, 1, "one", "", IsLinearizable: false) { AtLeast = new LogIndex(9) },
        new StatusQuery(Client, 2),
        new QueueQuery(Client, 3, "a", IsLinearizable: true) { IsForwarded = true },
        new SessionQuery(Client, 4, Session, IsLinearizable: true),
        new EventQuery(Client, 7, null, "a", IsLinearizable: true) { MayWait = true },
        new EventQuery(Client, 8, null, null, IsLinearizable: true) { MayWait = true, Feed = 3, Filter = new Value([1, 2]) },
        new QueriesHeld([7, 8]),
        new EventQuery(Client, 5, null, null, IsLinearizable: false),
        new EventQuery(Client, 6, new EventPosition(new LogIndex(3), 2), "a", IsLinearizable: true),
        new RequestQuery(Client, 7, new RequestId(Session, 4)),
        new StateMachineQuery(Client, 8, "counter", new Value([]), IsLinearizable: true) { IsForwarded = true },
        new StateMachineQueryAnswer(8, new CommandResult(new Value([4, 5]))) { Applied = new LogIndex(9) },
        new SessionOpened(Session, 3),
        new SessionEnded(Session),
        new SessionEnded(Session) { By = "on-call", Applied = new LogIndex(9) },
        new SessionAnswers(
        [
            new SessionAnswer(Session, 1, new Granted(new FencingToken(4))),
            new SessionAnswer(Session, 2, new Queued(3)),
            new SessionAnswer(Session, 3, new Denied("host/2")),
            new SessionAnswer(Session, 4, new Released()),
            new SessionAnswer(Session, 5, new NotHeld()),
            new SessionAnswer(Session, 6, new Cancelled()),
            new SessionAnswer(Session, 7, new BadName()),
            new SessionAnswer(Session, 8, new TooManyRequests(TableLimit.BytesOfClient)),
            new SessionAnswer(Session, 18, new EndSessionAnswer(true)),
            new SessionAnswer(Session, 9,
                new Granted(new FencingToken(4)) { Others = [new FencingToken(5), new FencingToken(6)], Note = "from the last" }),
            new SessionAnswer(Session, 10, new Mismatch("pool", 5)),
            new SessionAnswer(Session, 11, new TooManyReentries("a")),
            new SessionAnswer(Session, 12, new Deadlock("a waits for b, b waits for a")),
            new SessionAnswer(Session, 13, new Revoked("an operator")),
            new SessionAnswer(Session, 14, new CommandResult(new Value([3]))),
            new SessionAnswer(Session, 15, new CommandFailed()),
            new SessionAnswer(Session, 16, new NoSuchStateMachine()),
        ])
        { Applied = new LogIndex(9) },
        new KeepAliveAnswer(Session, 4),
        new Unavailable(null),
        new Unavailable(new NodeId("node-1")),
        new Overloaded(12),
        new Overloaded(0),
        new SessionRefused(3, TableLimit.SessionsOfClient),
        new LockQueryAnswer(1, [new HeldLock("a", new FencingToken(4), Session, "host/1", 2)], IsComplete: false) { UpTo = "ab" },
        new LockQueryAnswer(1,
            [new("a", new FencingToken(4), Session, "host/1", 2), new("b", new FencingToken(5), Session, "host/1", 2) { Like = 1 }],
            IsComplete: true),
        new LockQueryAnswer(1,
            [new HeldLock("pool", new FencingToken(4), Session, "host/1",
            2) { Mode = LockMode.Permits, Holders = 2, Permits = 5, Value = "v" }],
            IsComplete: true),
        new QueueQueryAnswer(3, "a", 5,
            [new Claimant(new ClaimView(new RequestId(Session, 4), 7, LockMode.Shared, 0, new FencingToken(4), null, "v"), "host/1",
                TimeSpan.FromSeconds(2))],
            [new Claimant(new ClaimView(new RequestId(Session, 5), 0, LockMode.Permits, 3, default, null, null), "host/2", null)], 200)
        {
            Holding = 150,
            KeptBack = [new KeptBack(new FencingToken(3), "host/3", TimeSpan.FromDays(1))],
        },
        new SessionQueryAnswer(4, [new ListedSession(new SessionView(Session, Client, TimeSpan.FromSeconds(10)), 3)], IsComplete: true),
        new EventQueryAnswer(5, EventPosition.After(new LogIndex(2)), new EventPosition(new LogIndex(4), 1),
            [
                new LockEvent(new LogIndex(3), LockEventKind.Opened, "", new RequestId(Session, 0), default, "host/1") { Part = 1 },
                new LockEvent(new LogIndex(4), LockEventKind.Granted, "a", new RequestId(Session, 1), new FencingToken(4),
                    null) { Part = 1 },
            ], IsComplete: false),
        new RequestQueryAnswer(6, RequestState.Held, new FencingToken(4), true, new FencingToken(4), true),
        new RequestQueryAnswer(7, RequestState.Gone, null, false, null, false),
        new StatusAnswer(2, new NodeId("node-1"), Ballot, IsLeaderHeard: true,
            [new VoterStatus(new NodeId("node-1"), true, "akka.tcp://a@b:1", true),
                new VoterStatus(new NodeId("node-2"), false, null, false)]),
        new StatusAnswer(3, new NodeId("node-1"), Ballot, IsLeaderHeard: true, []) { HasJoined = true },
        new StatusAnswer(3, new NodeId("node-1"), Ballot, IsLeaderHeard: true, []) { Machines = [Report], CannotSnapshot = true },
        new MachineReports([Report, Report with { Digest = null }]),
        new MachineReports([Report with { LacksLocale = true }]),
        new StateMachineQueryAnswer(8, new NoSuchStateMachine(Refusal.Full)),
        new ManageMachine(new ClientId("host/1"), 1, 2, "counter", MachineAction.Repair) { Index = new(3), Source = new NodeId("node-1") },
        new MachineManaged(1, IsDone: true),
        new Chosen(new LogIndex(1), new Fingerprint(2), MachineCommands),
        new Chosen(new LogIndex(1), new Fingerprint(2),
            [new EnrollInstance("counter", 3), new HoldCommand("counter", new LogIndex(4), new LogIndex(5)), new ResumeMachine("counter")]),
        new MachineReports(
            [Report with { IsCatchingUp = true, NewInstance = 11, UnknownUpTo = new(12), IsHeld = true, ConfirmedRound = new(13) }]),
    ];

    public static TheoryData<object> Events =>
    [
        Genesis,
        new Admitted(),
        new Promised(Ballot),
        new Appended(Ballot, new LogIndex(3), Commands, new LogIndex(2)),
        new AcceptorCheckpoint(Genesis, 70, Ballot, Ballot.Zero, new LogIndex(1000), new Fingerprint(9), Commands, new LogIndex(1003)),
        new ProposerCheckpoint(12, [new KnownJournal(new NodeId("node-1"), Mark)]),
        new Snapshot(new LogIndex(1000), new Fingerprint(ulong.MaxValue), [4, 5, 6], new Fingerprint(8)),
    ];

    private static JournalMark Mark => new(long.MinValue, 12);

    private static Genesis Genesis { get; } = new(new NodeId("node-1"), [new NodeId("node-1"), new NodeId("node-2")], -5);

    private ConsensusSerializer Serializer => (ConsensusSerializer)_system.Serialization.FindSerializerFor(new Promised(Ballot));

    [Theory(DisplayName = "A message should round-trip unchanged")]
    [MemberData(nameof(Messages))]
    public void A_message_should_come_back_as_it_was_sent(object message)
    {
        var packet = new Packet(RoleAddress.Proposer(new NodeId("node-2")), (IMessage)message);

        var back = Assert.IsType<Packet>(RoundTrip(packet));

        Assert.Equal(packet.From, back.From);
        Wires.DeepEquality.AssertSame(message, back.Message);
    }

    [Theory(DisplayName = "A stored event should round-trip unchanged")]
    [MemberData(nameof(Events))]
    public void An_event_should_come_back_as_it_was_stored(object stored) => AssertSame(stored, RoundTrip((IEvent)stored));

    [Fact(DisplayName = "Published events should round-trip unchanged")]
    public void Published_events_should_come_back_as_they_were_published()
    {
        var published = new PublishedLockEvents("group", "node-1", EventPosition.After(new LogIndex(3)),
        [
            new LockEvent(new LogIndex(4), LockEventKind.Opened, "", new RequestId(Session, 0), default, "host/1") { Part = 1 },
            new LockEvent(new LogIndex(5), LockEventKind.Granted, "ä", new RequestId(Session, 1), new FencingToken(5), null) { Part = 2 },
        ]);

        AssertSame(published, RoundTrip(published));
    }

    [Fact(DisplayName = "A journal row should be stored verbatim and round-trip with any content")]
    public void A_journal_row_should_be_stored_as_it_is()
    {
        byte[] rubbish = [255, 0, 1];

        Assert.Equal(rubbish, Serializer.ToBinary(new StoredRow(rubbish)));
        Assert.Equal(rubbish, Assert.IsType<StoredRow>(RoundTrip(new StoredRow(rubbish))).Bytes);
    }

    [Fact(DisplayName = "Commands of every kind should round-trip unchanged")]
    public void Commands_should_come_back_equal()
    {
        var back = Assert.IsType<Appended>(RoundTrip(new Appended(Ballot, LogIndex.Zero, Commands, LogIndex.Zero)));

        Assert.Equal(Commands, back.Entries);
    }

    [Fact(DisplayName = "An unreadable snapshot should deserialize as an incomplete snapshot instead of throwing")]
    public void A_snapshot_that_cannot_be_read_should_be_none()
    {
        var back = Assert.IsType<Snapshot>(Serializer.FromBinary([0xFF, 0xFF, 0xFF], Serializer.Manifest(Snapshot.Unreadable)));

        Assert.False(back.IsWhole);
    }

    [Fact(DisplayName = "A node-local message should not be serializable")]
    public void What_belongs_to_one_node_should_be_refused()
    {
        var local = new Packet(RoleAddress.Learner(new NodeId("node-1")), new Subscribe());

        Assert.Throws<System.Runtime.Serialization.SerializationException>(() => Serializer.ToBinary(local));
    }

    [Theory(DisplayName = "Invalid protobuf or UTF-8 should throw SerializationException, so that Akka logs it and keeps the connection")]
    [InlineData("M1")]
    [InlineData("E1")]
    [InlineData("F1")]
    [InlineData("L1")]
    [InlineData("T1")]
    public void What_is_no_protobuf_should_be_refused(string manifest)
    {
        byte[][] malformed = [[255], [10, 200], [10, 3, 0xED, 0xA0, 0x80], [7], [0]];

        Assert.All(malformed, bytes => Assert.Throws<System.Runtime.Serialization.SerializationException>(() => Serializer.FromBinary(bytes,
            manifest)));
    }

    [Fact(DisplayName = "An unknown manifest should be rejected with an explanation")]
    public void An_unknown_manifest_should_be_refused()
    {
        var refusal = Assert.Throws<System.Runtime.Serialization.SerializationException>(() => Serializer.FromBinary([], "M9"));

        Assert.Contains("newer version", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _system.Dispose();

    /// <summary>Records compare by value, but their lists do not.</summary>
    private static void AssertSame(object expected, object actual)
    {
        Assert.Equal(expected.GetType(), actual.GetType());
        foreach (var property in expected.GetType().GetProperties())
        {
            if (property.GetValue(expected) is Genesis inner)
                AssertSame(inner, property.GetValue(actual)!);
            else
                Assert.Equal(property.GetValue(expected), property.GetValue(actual));
        }
    }

    private object RoundTrip(object value) => Serializer.FromBinary(Serializer.ToBinary(value), Serializer.Manifest(value));
}
