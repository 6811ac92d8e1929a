using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.AtomicCommit.ThreePhase;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Serialization;
using Xunit;
using Decide = Akka.Consensus.Core.AtomicCommit.Decide;
using NeedDecision = Akka.Consensus.Core.AtomicCommit.NeedDecision;
using Prepare = Akka.Consensus.Core.AtomicCommit.Prepare;
using Vote = Akka.Consensus.Core.AtomicCommit.Vote;
using Voted = Akka.Consensus.Core.AtomicCommit.Voted;

namespace Akka.Consensus.Tests.Wires;

/// <summary>The messages and events of atomic commit survive a serialization round trip.</summary>
public sealed class TransactionWireSpec(Wire wire) : IClassFixture<Wire>
{
    private static readonly ClientId Client = new("host/1/ab");
    private static readonly TransactionId Id = new("ä'1");
    private static readonly Operation Operation = new(-7, "manifest", new Value([0, 1, 255]));

    private static readonly Transaction Paxos = new(Id, long.MinValue, CommitProtocol.PaxosCommit, new NodeId("node-1"),
        ["akka://a/user/b", "c"],
        [new NodeId("node-1"), new NodeId("node-2"), new NodeId("node-3")], Serial: 7);

    private static readonly Transaction TwoPhase = new(Id, 5, CommitProtocol.TwoPhase, new NodeId("node-1"), ["a"], [], Serial: 0);

    private static readonly SerialNumber Serial = new(new NodeId("node-1"), long.MaxValue);

    private static readonly Proposal[] Votes = [new(VoteValue.InstanceOf(Paxos, "c"), VoteValue.Of(Vote.Yes, null)),
        new(VoteValue.InstanceOf(Paxos, "d"), VoteValue.ToAbort("no"))];
    private static readonly InstanceState[] Instances = [new(Votes[0].Instance, Ballot.Zero,
        new Core.SinglePaxos.Vote(Ballot.Zero, Votes[0].Value)), new(Votes[1].Instance, Ballot.Zero, null)];

    private static readonly RequestTag Tag = new(new UInt128(ulong.MaxValue, 1), 2, 3, IsRepeatable: true, HadConflict: true);
    private static readonly VoteDetail Detail = new(1, AbortCause.Repeated, Operation, 4);
    private static readonly Receipt Receipt = new(Tag.Key, 2, IsRepeatable: true, TimeSpan.FromDays(20_000), Operation, Refusal: null);

    private static readonly VoteBatch Batch = new([Paxos], [new YesVotes(Paxos, [new Predecessor(1, "a#1")])],
        [new VotesEnded("b#2", Paxos.SerialNumber, Decision.Abort, "why")]);

    private static readonly IMessage[] Sent =
    [
        new Run(Client, 1, Paxos, [Operation, Operation.None], TimeSpan.FromSeconds(3)),
        new Run(Client, 1, TwoPhase, [Operation], TimeSpan.FromDays(3650)),
        new Run(Client, 1, TwoPhase, [Operation], TimeSpan.MaxValue),
        new Ask(Client, 2, TwoPhase),
        new Outcome(1, Decision.Commit, null),
        new Outcome(2, Decision.Abort, ""),
        new Outcome(3, null, null),
        new TakeSerial(Client, 3),
        new SerialTaken(3, 8, Paxos.Coordinator, Paxos.Acceptors),
        new OutcomeForgotten(5),
        new IdInUse(4),
        new UnderWay(6),
        new Prepare(Paxos, Operation),
        new Voted(TwoPhase, Vote.No, "why"),
        new Voted(TwoPhase, Vote.ReadOnly, null),
        new Decide(Paxos, Decision.Abort) { IsHandOver = true },
        new HandedOver(Paxos, 3),
        new NeedDecision(Paxos) { IsUrgent = true },
        new Ask(Client, 3, TwoPhase) { NonParticipants = ["a"] },
        new ResolveTransaction(Client, 4, Paxos.Coordinator, Id, Resolution.Abandon) { IsForced = true },
        new ResolveTransaction(Client, 4, Paxos.Coordinator, Id, Resolution.Abort) { LostNodes = [new("old-1")] },
        new TransactionReport(4, Paxos.SerialNumber, Decision: null, []) { UnknownNodes = [new("old-1")] },
        new TransactionReport(4, Paxos.SerialNumber, Decision.Commit, [new ParticipantReport("a", Knowledge.NoRecord)]),
        new Acknowledged(Paxos, Decision.Commit),
        new Forget(Id),
        new NeedDecision(TwoPhase),
        new Waiting(Id),
        new Unknown(TwoPhase),
        new NeverBegun(Paxos),
        new PrepareVotes(Paxos, new Core.SinglePaxos.Prepare(new Ballot(3, new NodeId("node-2")), [Votes[0].Instance])),
        new AcceptVotes(Paxos, new Accept(new Ballot(3, new NodeId("node-2")), Votes)),
        new ForgetVotes(Paxos, null, null),
        new ProposeVote(Paxos, Vote.Yes, null),
        new ProposeVote(Paxos, Vote.No, "why"),
        new Collected(Paxos, Votes),
        new ForgetVotes(Paxos, Decision.Abort, "why"),
        new ForgetVotes(Paxos, Decision.Commit, null),
        new Concluded("name", Decision.Abort, "why"),
        new Concluded("name", Decision.Commit, null),
        new PreCommit(TwoPhase),
        new PreCommitAcknowledged(TwoPhase),
        new StateReport(TwoPhase, IsPreCommitted: true, HasRecovered: false),
        new StateReport(TwoPhase, IsPreCommitted: false, HasRecovered: true),
        new NoDecision(TwoPhase),
        new TakeSerial(Client, 3, IsBlock: true),
        new SerialTaken(3, 8, Paxos.Coordinator, Paxos.Acceptors, Following: 63),
        new Run(Client, 1, TwoPhase, [Operation], TimeSpan.FromSeconds(3)) { Request = Tag, MaxSilence = TimeSpan.FromSeconds(2) },
        new Prepare(Paxos, Operation, Tag) { Forgotten = [Id] },
        new Preparing(Paxos),
        new Wound(Paxos),
        new Voted(TwoPhase, Vote.Yes, null, Detail),
        new ProposeVote(Paxos, Vote.No, "why", Detail with { Result = null }),
        new Collected(Paxos with { Serial = 8 }, Votes) { Details = [Detail] },
        new Outcome(4, Decision.Commit, null) { Details = [Detail] },
        new GetReceipt(Client, 5, "c", Tag.Key, IsFenced: true),
        new ReceiptQuery(Client, 5, Tag.Key, IsFenced: true),
        new ReceiptReport(Client, 5, Receipt),
        new ReceiptReport(Client, 5, null),
        new GetReceipt(Client, 6, "c", Tag.Key, IsFenced: true, BarrierSeed: 3),
        new ReceiptReport(Client, 6, null) { Barrier = 9 },
        new ReceiptReport(Client, 7, null) { RemembersAll = true },
        new Voted(TwoPhase, Vote.No, "taken", new VoteDetail(0, AbortCause.Precondition, Operation)),
        new Core.AtomicCommit.Prepare(TwoPhase, Operation, Tag with { LongId = new(new string('x', 128)) }) { TraceParent = "00-1" },
        new Voted(TwoPhase, Vote.No, "barred", new VoteDetail(0, AbortCause.Conflict) { Barrier = 9 }),
        new Core.AtomicCommit.Prepare(TwoPhase, Operation with { Members = Value.Of("ab") }, Tag with { Barriers = [0, 9] }),
        new Prepare(Paxos, Operation.None, Tag) { IsBatched = true },
        new Voted(Paxos, Vote.Yes, null, Detail) { After = Paxos with { Serial = 6 }, HoldsReads = true },
        new Wound(Paxos, Timestamp: 3),
        new Waiting(Id, HasVotesAbove: true),
        new StoreBatch(9, Batch),
        new BatchStored(9, ["a#1"], ["b#2"]),
        new NeedPredecessor(Paxos),
        new Decide(Paxos, Decision.Commit) { IsAnswered = true },
        new Frame([new("c", new Acknowledged(Paxos, Decision.Commit)), new("d", new Forget(Id))]),
    ];

    private static readonly IEvent[] Stored =
    [
        new TransactionBegun(TwoPhase),
        new CommitDecided(Paxos, ["c", "d"]),
        new AbortDecided(Id, -1, Serial, "why"),
        new AbortDecided(Id, 5, Serial, "why") { Undelivered = TwoPhase },
        new CoordinatorCheckpoint(13, [], [], [], []) { Aborting = [new AbortDecided(Id, 5, Serial, "") { Undelivered = TwoPhase }] },
        new CommitEnded(Id, -1, Serial),
        new Core.AtomicCommit.RoundsReserved(12),
        new CoordinatorCheckpoint(12, [TwoPhase], [new CommitDecided(Paxos, ["c"])],
            [new TransactionResult(Id, -1, Serial, Decision.Abort, "why"), new TransactionResult(new("b"), 1, Serial, Decision.Commit)],
                [Serial]),
        new Prepared(Paxos, Operation),
        new Prepared(Paxos, Operation, IsReadOnly: true),
        new PreCommitted(Id),
        new LeftReadOnly(Id, -1, Serial),
        new Refused(Id, -1, Serial, "why"),
        new BranchDecided(Id, Decision.Abort),
        new BranchFinished(Id),
        new BranchForgotten(Id),
        new Changed(Operation),
        new ParticipantStarted(),
        new ParticipantStarted { DiscardedUpTo = 3 },
        new ParticipantStarted { Barriers = [new(Tag.Key, 9, Receipt.At)], ClockStep = TimeSpan.FromHours(1) },
        new ParticipantCheckpoint([], [], [], []) { Barriers = [new(Tag.Key, 9, Receipt.At)] },
        new ParticipantCheckpoint(
            [new BranchSnapshot(Paxos, Operation, BranchState.PreCommitted, null, IsReadOnly: true),
                new BranchSnapshot(TwoPhase, Operation.None, BranchState.Done, Decision.Abort)],
            [new TransactionResult(Id, -1, Serial, Decision.Abort, "why")], [new LeftReadOnly(Id, -1, Serial)], [Serial], Operation),
        new ParticipantCheckpoint([], [], [], []),
        new Prepared(Paxos, Operation, IsReadOnly: false, Tag, Operation.None) { Forgotten = [Id] },
        new Refused(Id, -1, Serial, "", Receipt with { Result = null, Refusal = "" }),
        new BranchDecided(Id, Decision.Commit, Receipt.At),
        new ParticipantCheckpoint([new BranchSnapshot(Paxos, Operation, BranchState.Prepared, null, false, Tag, Operation)], [], [], [])
        {
            Receipts = [Receipt],
        },
        new Refused(Id, -1, Serial, "why") { At = Receipt.At },
        new ParticipantCheckpoint([], [new TransactionResult(Id, -1, Serial, Decision.Commit) { At = Receipt.At }], [], []),
        new ParticipantCheckpoint([], [], [], []) { Marks = [new(7, Receipt.At)], DeletedUpTo = 3 },
        new ParticipantCheckpoint([], [], [], [])
        {
            Receipts = [Receipt with { HasShortLivedResult = true }, Receipt with { Result = Receipt.DroppedResult }],
        },
        new ParticipantCheckpoint([], [], [], [])
        {
            OldIds = [[new OldId(new UInt128(1, ulong.MaxValue), ulong.MaxValue, 7), OldId.Of(Receipt)], [new OldId(2, 3, 4)]],
            OldGeneratedIds = [[new OldId(5, 6, 8)]],
        },
        new ParticipantCheckpoint([], [], [], []) { IdsForgottenUpTo = Receipt.At },
        new VotesEnded("name", Serial, Decision.Abort, "why"),
        new VotesEnded("name", Serial, Decision.Commit, null),
        new VotesEnded("name", Serial, null, null),
        new VotesAccepted(Paxos, new Ballot(3, new NodeId("node-2")), Votes),
        new VotesPromised(Paxos, new Ballot(3, new NodeId("node-2")), [Votes[0].Instance]),
        new VotesCheckpoint(Instances, [Paxos], [new VotesEnded("name", Serial, Decision.Abort, "why")], [Serial]),
        Batch,
        new VotesCheckpoint([], [Paxos], [], []) { Stacked = Batch.Prepared },
        new Prepared(Paxos, Operation, IsReadOnly: false, Tag) { After = new("below") },
        new ParticipantCheckpoint([new(Paxos, Operation, BranchState.Prepared, null, false, Tag) { After = new("below") }], [], [], []),
    ];

    /// <summary>At least one sample of each type.</summary>
    public static IReadOnlyList<object> All => [.. Sent, .. Stored];

    public static TheoryData<string> Samples => Wire.Names(All);

    [Theory(DisplayName = "An atomic commit message or event should round-trip unchanged")]
    [MemberData(nameof(Samples))]
    public void A_message_or_event_should_come_back(string sample) => wire.AssertComesBack(Find(sample));

    [Theory(DisplayName = "An atomic commit message or event with a missing field should be rejected, or read as a different one")]
    [MemberData(nameof(Samples))]
    public void What_lacks_a_part_should_be_refused(string sample) => Assert.True(wire.CountRefusedParts(Find(sample)) > 0);

    [Fact(DisplayName = "The transaction list of a process should round-trip unchanged")]
    public void The_list_of_transactions_should_come_back()
    {
        wire.AssertComesBack(new ListTransactions());
        wire.AssertComesBack(new ListTransactions { IsForwarded = true });
        wire.AssertComesBack(new TransactionList("akka://a",
            [new TransactionStatus(Id, CommitProtocol.ThreePhase, "here", "in doubt", TimeSpan.FromSeconds(1), "c")]));
        foreach (var key in new[] { "ada", "", null })
        {
            var queued = new TransactionStatus(Id, CommitProtocol.TwoPhase, "here", "preparing", TimeSpan.Zero, "")
            {
                Participant = "entity:wallet/ada",
                Wait = new(QueueWaitKind.Queue, Id, key, Others: 2),
            };
            wire.AssertComesBack(new TransactionList("akka://a", [queued]) { Node = key, IsTruncated = true, Asked = ["akka://b"] });
        }

        wire.AssertComesBack(new TransactionList("akka://a", []) { Faults = [new("a", Cause: null), new("b", "cannot recover.")] });
        wire.AssertComesBack(new TransactionList("akka://a", [])
        {
            Faults = [new("b", "cannot write.") { IsOfJournal = true }],
            Calls = [new TransactionStatus(Id, CommitProtocol.TwoPhase, "akka://a", TransactionStatus.Waiting, TimeSpan.Zero, "b")],
        });
        wire.AssertComesBack(new TransactionList("akka://a", []) { MemberUid = 7, Format = 6 });
    }

    [Fact(DisplayName = "A HoldLocks operation should round-trip unchanged")]
    public void What_is_asked_of_locks_should_come_back() => wire.AssertComesBack(new HoldLocks(
        [new LockDemand("ä"), new LockDemand("b", LockMode.Shared), new LockDemand("c", LockMode.Permits) { Count = 2, Permits = 5 }]));

    [Fact(DisplayName = "Every message that leaves its node, and every event, should have a sample here")]
    public void Every_message_and_event_should_have_a_sample()
    {
        IMessage[] reminders =
        [
            new WoundsDue(), new ForgettingDue(), new QueriesDue(), new Core.AtomicCommit.Entities.ExpiryDue(), new FaultsFound([]),
            new BatchDue(), new Core.AtomicCommit.Entities.TurnEnded(), new VoteCast(Id, Vote.Yes, null, null),
            new VoteDenied(Id, default, null, null), new DecisionApplied(Id), new WallClockChanged(default),
        ];
        Assert.Empty(Wire.Missing("Akka.Consensus.Core.AtomicCommit", Sent.Concat(reminders).ToArray()));
        Assert.Empty(Wire.Missing("Akka.Consensus.Core.AtomicCommit", Stored));
    }

    private static object Find(string sample) => Sent.Concat<object>(Stored).First(s => s.ToString() == sample);
}
