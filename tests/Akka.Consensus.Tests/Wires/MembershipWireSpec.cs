using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Migrations;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>The messages and events that versions 2 and 3 added survive a serialization round trip.</summary>
public sealed class MembershipWireSpec
{
    private static readonly NodeId A = new("a");
    private static readonly NodeId B = new("ä");
    private static readonly ClientId Client = new("host/1/ab");
    private static readonly Ballot Ballot = new(7, A, Configuration: 3);
    private static readonly LogIndex Index = new(9);

    internal static Membership Membership { get; } = new()
    {
        Group = -5,
        Epoch = 1,
        Level = 2,
        Revision = 8,
        Configuration = 3,
        FirstLeader = A,
        Members = [new Member(A, MemberRole.Voter, LogIndex.Zero, null), new Member(B, MemberRole.Leaving, Index, -1)],
        Target = [A],
        Former = [A, B],
        Retired = [new NodeId("x")],
    };

    internal static IReadOnlyList<object> All { get; } =
    [
        new MembershipNotice(3, -1),
        new MembershipNotice(0, null),
        new MemberReport(-1, Index, IsMember: true),
        new MemberReport(-1, Index, IsMember: true) { Version = Versions.Third },
        new MemberReport(-1, Index, IsMember: true) { Version = Versions.Third, IsFull = true },
        new MembershipNotice(3, -1) { IsVoter = true },
        new Hello(3, IsMember: false, A, IsReply: true),
        new Hello(0, IsMember: true, Founder: null, IsReply: false),
        new Hello(3, IsMember: false, A, IsReply: false) { Journal = -1, Pledge = Membership },
        new Hello(3, IsMember: true, Founder: null, IsReply: true) { Group = -2 },
        new Hello(3, IsMember: true, null, IsReply: true) { RestoredAt = 7, ExtraVoters = 2, Zone = "ö", Advice = Advice.Released },
        new Hello(3, IsMember: true, null, IsReply: false) { IsStopping = true, IsOnProbation = true },
        new Hello(3, IsMember: false, null, IsReply: false) { IsSearching = true, OldestGroup = -2 },
        new HeartbeatReply(Ballot, Ballot, IsContent: true)
        {
            Version = Versions.Fourth,
            Health = new HealthReport(Index, IsHalted: false, []) { Zone = "ö" },
        },
        new StatusAnswer(1, A, Ballot, IsLeaderHeard: true, [new VoterStatus(B, true, null, true) { Zone = "ö" }]),
        new StatusAnswer(1, A, Ballot, IsLeaderHeard: true, [new VoterStatus(B, true, null, true) { IsDrained = true }]),
        new MembersAnswer(1, Membership, A, Index, [new MemberProgress(A, IsHeard: true, Index) { IsDrained = true }]),
        new MembershipNotice(3, null) { IsRetired = true },
        new StatusAnswer(1, A, Ballot, IsLeaderHeard: true, []) { ForeignMembers = ["x at akka.tcp://a@b:1"] },
        new MemberReport(-1, Index, IsMember: true) { Version = Versions.Fourth, Release = "0.4.0.7" },
        new HeartbeatReply(Ballot, Ballot, IsContent: true)
        {
            Version = Versions.Fourth,
            Health = new HealthReport(Index, IsHalted: false, []) { Release = "0.4.0.7" },
        },
        new Appended(Ballot, Index,
            [new Reconfigure(Membership with { Level = 4, Lineage = -3, RestoredAt = 7, Index = Index }, IsStopSign: true)], Index),
        Snapshot.Of(Index, new Fingerprint(1), MembershipCodec.ToBytes(Membership with { Level = 4, RestoredAt = 7, Index = Index })),
        new RunsElsewhere("akka.tcp://a@b:1", TimeSpan.FromSeconds(2), WinsTies: true),
        new StatusAnswer(1, A, Ballot, IsLeaderHeard: true, []) { Group = "shop" },
        new Appended(Ballot, Index,
            [new BeginEpoch(1) { Floor = 7 }, new Reconfigure(Membership with { Level = 3, Lineage = -3 }, IsStopSign: true)], Index),
        Snapshot.Of(Index, new Fingerprint(1), MembershipCodec.ToBytes(Membership with { Level = 3, Lineage = -3 })),
        new GetReadiness(3),
        new Ready(3),
        new Heartbeat(3),
        new HeartbeatReply(Ballot, Ballot, IsContent: true) { Configuration = 3, IsDrained = true, Version = Versions.Second },
        new HeartbeatReply(Ballot, Ballot, IsContent: true) { Version = Versions.Third },
        new HeartbeatReply(Ballot, Ballot, IsContent: true)
        {
            Version = Versions.Second,
            Health = new HealthReport(Index, IsHalted: true, [new HealthVerdict(A, MemberHealth.NotVoting)]),
        },
        new StatusAnswer(1, A, Ballot, IsLeaderHeard: true, [new VoterStatus(B, true, null, true) { Health = MemberHealth.Unknown }])
        {
            Health = MemberHealth.NotApplying,
        },
        new MembersAnswer(2, Membership, A, Index, [new MemberProgress(A, IsHeard: true, Index) { Health = MemberHealth.Healthy }]),
        new ChangeMembers(Client, 1, new MembershipChange([A], [B], [new NodeId("c")])) { IsForwarded = true },
        new ChangeMembers(Client, 1, new MembershipChange([], [], [A]) { IsForced = true }),
        new MembersAnswer(1, Membership, A, Index, []) { Maps = new FounderMaps(["stock"], [A, B]) },
        new TransferLeadership(Client, 2, A) { Operator = new ClientSecret(1, 2) },
        new Drain(Client, 3, B),
        new FetchBackup(Client, 4, A, Index, new FetchSnapshot(Index, 5)),
        new Forbidden(1),
        new RequestRefused(2, "no"),
        new DrainAnswer(3, MayStop: true),
        new MembersAnswer(1, Membership, A, Index, [new MemberProgress(A, IsHeard: true, Index)]),
        new BackupChunk(4, new SnapshotChunk(Index, new Fingerprint(1), 7, new Fingerprint(2), 5, [1, 2], new Fingerprint(3))),
        new Appended(Ballot, Index, [new BeginEpoch(1), new Reconfigure(Membership, IsStopSign: true)], Index),
        new Appended(Ballot, Index,
        [
            new Format1Entry(new OpenSession(Client, 1, TimeSpan.FromSeconds(1))),
            new Format1Entry(new CloseSession(Client, new SessionId(1))),
            new Format1Entry(new SessionRequest(new SessionId(1), 1, 0, new Acquire("a", Waits: true))),
            new Format1Entry(new EndDelay(new FencingToken(2), LogIndex.Zero)),
        ], Index),
        new AcceptorCheckpoint(new Genesis(A, [], 1), 2, Ballot, Ballot, Index, new Fingerprint(1), [], Index) { Membership = Membership },
        new AcceptorCheckpoint(new Genesis(A, [], 1), 2, Ballot, Ballot, Index, new Fingerprint(1), [], Index) { IsAdmitted = false },
        Snapshot.Of(Index, new Fingerprint(1), MembershipCodec.ToBytes(Membership)),
        new Appended(Ballot, Index, [new RaiseTokens(BeginEpoch.MaxFloor)], Index),
        new Appended(Ballot, Index, [new Reconfigure(Membership with { Level = 6, HasSeats = true }, IsStopSign: false)], Index),
        Snapshot.Of(Index, new Fingerprint(1), MembershipCodec.ToBytes(Membership with { Level = 6, HasSeats = true })),
        new Hello(3, IsMember: false, Founder: null, IsReply: false) { Version = Versions.Sixth },
        new StatusAnswer(1, A, Ballot, IsLeaderHeard: true, []) { Level = Versions.Sixth, HasSeats = true },
        new Appended(Ballot, Index,
        [
            new Reconfigure(Membership with { Level = 7, HasSeats = true }, IsStopSign: false),
            new SessionRequest(new SessionId(1), 2, 0, new ForceRelease("x", new FencingToken(3), "ops") { Target = ForceTarget.Delay }),
        ], Index),
        new Appended(Ballot, Index,
        [
            new SessionRequest(new SessionId(1), 3, 0, new OpenMap("akka.consensus.maps/m", MayCreate: true)),
            new SessionRequest(new SessionId(1), 4, 0, new RefuseCommand(Refusal.OtherStrategy)),
        ], Index),
        new StateMachineQueryAnswer(8, new NoSuchStateMachine(Refusal.TooManyMaps)),
    ];

    [Fact]
    public void Each_message_and_event_should_come_back()
    {
        using var wire = new Wire();

        Assert.All(All, wire.AssertComesBack);
        Assert.Empty(Wire.Missing("Akka.Consensus.Core.Administration", All.OfType<IMessage>()));
    }

    [Theory]
    [InlineData(Versions.Fourth, false, 4)]
    [InlineData(Versions.Fifth, true, 5)]
    [InlineData(Versions.Sixth, false, 4)]
    [InlineData(Versions.Sixth, true, 5)]
    public void A_stamp_should_show_the_last_release_its_own_version(int level, bool hasSeats, int shown)
    {
        var stamp = Stamp.Of(Membership with { Level = level, HasSeats = hasSeats }, hasSeats);

        var sent = MembershipMapping.ToProto(stamp);

        Assert.Equal(shown, sent.Version);
        Assert.Equal(stamp, MembershipMapping.FromProto(sent));
        sent.Format = 0;
        Assert.Equal(stamp with { Version = shown }, MembershipMapping.FromProto(sent));
    }
}
