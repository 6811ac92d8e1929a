using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Journal;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Large snapshots in <c>snapshots.db</c>.</summary>
public sealed class SnapshotPiecesSpec : IAsyncLifetime, IAsyncDisposable
{
    private const string Id = "other-learner";
    private const string Pieces = "SELECT count(*) FROM snapshot_piece";

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly SoleVoter _voter;

    public SnapshotPiecesSpec() => _voter = new SoleVoter(_folder, "");

    private ISnapshotTable Table => JournalExtension.Get(_voter.System).Snapshots;

    public Task InitializeAsync() => _voter.LockOnceAsync();

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        await _voter.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(DisplayName = "A large snapshot should replace the last one, and be in pieces")]
    public async Task A_large_snapshot_should_be_read_back()
    {
        await SaveAsync(Of(Versions.Third, mebibytes: 7));
        var snapshot = Of(Versions.Third, mebibytes: 5);

        await SaveAsync(snapshot);

        Assert.Equal(3L, Execute(Pieces));
        Assert.True(await LoadAsync() is { IsWhole: true } loaded && loaded.Checksum == snapshot.Checksum);
    }

    [Fact(DisplayName = "A write that fails between two pieces should leave the previous snapshot, and later no piece of its own")]
    public async Task A_failed_write_should_leave_the_previous_snapshot()
    {
        var previous = Of(Versions.Third, mebibytes: 3);
        await SaveAsync(previous);
        Execute("CREATE TRIGGER full BEFORE INSERT ON snapshot_piece WHEN new.start > 0 BEGIN SELECT raise(FAIL, 'full'); END");

        await Assert.ThrowsAnyAsync<Exception>(() => SaveAsync(Of(Versions.Third, mebibytes: 5)));

        Assert.True(await LoadAsync() is { IsWhole: true } loaded && loaded.Checksum == previous.Checksum);
        Assert.Equal(2L, Execute(Pieces));
    }

    [Theory(DisplayName = "A snapshot that lacks a piece should not count")]
    [InlineData("start = 0")]
    [InlineData("start > 0")]
    [InlineData("start >= 0")]
    public async Task A_missing_piece_should_be_noticed(string which)
    {
        await SaveAsync(Of(Versions.Third, mebibytes: 3));

        Execute($"DELETE FROM snapshot_piece WHERE {which}");

        Assert.False(await LoadAsync() is { IsWhole: true });
    }

    internal static Snapshot Of(int level, int mebibytes)
    {
        var state = new byte[mebibytes << 20];
        new Random(mebibytes).NextBytes(state);
        MembershipCodec.ToBytes(Membership.Founded([new NodeId("a")]) with { Level = level }).CopyTo(state, 0);
        return Snapshot.Of(new LogIndex(mebibytes), default, new Rope([state.AsMemory(..1000), state.AsMemory(1000..)]));
    }

    private Task<Done> SaveAsync(Snapshot snapshot) => Table.Thread.RunAsync(() =>
    {
        Table.Save(Id, snapshot, NoLogger.Instance);
        return Done.Instance;
    });

    private Task<Snapshot?> LoadAsync() => Table.Thread.RunAsync(() => Table.Load(Id, NoLogger.Instance));

    private object? Execute(string sql) =>
        SqliteStatement.Execute($"Data Source={Path.Combine(_folder, "snapshots.db")};Pooling=false", sql);
}
