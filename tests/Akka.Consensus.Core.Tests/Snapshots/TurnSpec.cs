using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Snapshots;

/// <summary>The voters do not all make a large write at the same moment.</summary>
public sealed class TurnSpec
{
    private static readonly NodeId[] Voters = [new("a"), new("b"), new("c")];
    private static readonly Command[] Log =
        [.. Enumerable.Range(1, 10).Select(n => new OpenSession(new ClientId($"client-{n}"), n, Later))];

    // Every write is large.
    private static readonly GroupSettings Settings = new()
    {
        SnapshotInterval = 10,
        InlineSnapshotBytes = 0,
        TailEntries = 0,
        TrimInterval = 2,
    };

    private readonly Effects _effects = new();

    private static TimeSpan Later => TimeSpan.FromSeconds(5);

    [Theory(DisplayName = "Only the first voter should complete a large snapshot at once")]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void A_large_snapshot_should_wait_for_its_turn(int place, bool isAtOnce)
    {
        var learner = new Learner(Voters[place], Quorum.Majority(Voters), Settings, new SessionTable(new LockTable(TableLimits.Standard)),
            new SnapshotTransfer());

        learner.Receive(TimeSpan.Zero, Voters[place], new Chosen(LogIndex.Zero, Fingerprint.Empty, Log), _effects);
        Assert.Equal(isAtOnce, _effects.Items.Any(e => e.Kind == EffectKind.Offload));
        learner.Tick(Later, _effects);

        var job = (Job)Assert.Single(_effects.Items, e => e.Kind == EffectKind.Offload).Message!;
        Assert.Equal(new LogIndex(Log.Length), Assert.IsType<SnapshotAssembled>(job.Run()).Snapshot.Index);
    }

    [Theory(DisplayName = "A follower should rewrite a large rest of its log in its turn, and the leader only if the log is too long")]
    [InlineData(0, false, true, true)]
    [InlineData(1, false, false, true)]
    [InlineData(2, false, false, false)]
    [InlineData(2, true, true, true)]
    public void A_large_checkpoint_should_wait(int place, bool isTooLong, bool isAtOnce, bool isLater)
    {
        var (self, ballot, saved) = (Voters[place], new Ballot(1, Voters[2]), new LogIndex(4));
        var settings = Settings with { TrimBytes = 1, MaxLogBytes = isTooLong ? 1 : long.MaxValue };
        var acceptor = new Acceptor(self, Quorum.Majority(Voters), settings, incarnation: 1);
        acceptor.Recover(new Genesis(self, Voters, 1));
        acceptor.Recover(new Admitted());
        acceptor.Recover(new Promised(ballot));
        acceptor.Recover(new Appended(ballot, LogIndex.Zero, Log, new LogIndex(Log.Length)));
        var print = Fingerprint.Empty;
        foreach (var entry in Log[..(int)saved.Value])
            entry.AddTo(ref print);
        acceptor.Receive(TimeSpan.Zero, RoleAddress.Learner(self), new Snapshotted(saved, print), _effects);

        Assert.Equal((isAtOnce, isLater), (IsTrimmedAt(TimeSpan.Zero), IsTrimmedAt(Later)));

        bool IsTrimmedAt(TimeSpan now)
        {
            acceptor.Receive(now, RoleAddress.Proposer(ballot.Node), new Commit(ballot, acceptor.Committed, 0, saved), _effects);
            return acceptor.LogStart == saved;
        }
    }
}
