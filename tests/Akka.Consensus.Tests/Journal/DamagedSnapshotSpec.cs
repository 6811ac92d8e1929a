using Akka.Actor;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A damaged snapshot loses no data: the voter continues without it and stores a new one.</summary>
[StartsEarly]
public sealed class DamagedSnapshotSpec : TestBed
{
    // A sole voter does not need its snapshot as long as it has the whole log.
    private const string Settings = "snapshot-interval = 1";

    public override async Task InitializeAsync()
    {
        await using var voter = new SoleVoter(Folder, Settings);
        await voter.LockOnceAsync();
        await UntilStoredAsync();
    }

    [Theory(DisplayName = "A voter should set aside a snapshot whose metadata was altered, and continue")]
    [InlineData("serializer_id = 271")]
    [InlineData("serializer_id = 1")]
    [InlineData("manifest = 'S9'")]
    [InlineData("manifest = 'R1'")]
    [InlineData("manifest = 'M1'")]
    [InlineData("manifest = NULL")]
    [InlineData("sequence_number = 64")]
    public async Task A_voter_should_go_on_without_its_snapshot(string change)
    {
        Execute($"UPDATE snapshot SET {change}");

        await using (var voter = new SoleVoter(Folder, Settings))
        {
            await voter.LockOnceAsync();
            await UntilStoredAsync();
            Assert.False(voter.Consensus.Failed.IsCompleted);
        }

        Assert.Single(PutAside());
        Assert.Equal(1L, Execute("SELECT count(*) FROM snapshot WHERE serializer_id = 2711 AND manifest = 'S1' AND sequence_number = 0"));
    }

    [Fact(DisplayName = "A running voter should set aside a damaged snapshot file and store its snapshots in a new one")]
    public async Task A_voter_should_put_a_file_aside_that_is_damaged_while_it_runs()
    {
        await using var voter = new SoleVoter(Folder, Settings);
        await voter.LockOnceAsync();

        // Opened once, so that the damage never hits the new file.
        using var file = File.OpenHandle(Path.Combine(Folder, "snapshots.db"), FileMode.Open, FileAccess.Write,
            FileShare.ReadWrite | FileShare.Delete);

        // A snapshot stored at that moment may hide the damage: it is in the write-ahead log, and overwrites the damage.
        using var patience = new CancellationTokenSource(Patience);
        while (PutAside().Length == 0)
        {
            await DamageAsync(file);
            await voter.LockOnceAsync();
            await Task.Delay(10, patience.Token);
        }

        while (Execute("SELECT count(*) FROM sqlite_master WHERE name = 'snapshot'") is 0L
            || Execute("SELECT count(*) FROM snapshot") is 0L)
        {
            await voter.LockOnceAsync();
            await Task.Delay(10, patience.Token);
        }

        Assert.False(voter.Consensus.Failed.IsCompleted);
    }

    [Fact(DisplayName = "A failed snapshot save should keep the previous snapshot, although Akka.Persistence asks to delete its number")]
    public async Task A_snapshot_that_cannot_be_stored_should_leave_the_one_before()
    {
        await using var voter = new SoleVoter(Folder, Settings);
        await voter.LockOnceAsync();
        var store = Persistence.Persistence.Instance.Apply(voter.System).SnapshotStoreFor("akka.consensus.snapshot-store");

        var failed = new SnapshotMetadata("default-learner", sequenceNr: 0, DateTime.MaxValue);
        await store.Ask<DeleteSnapshotSuccess>(new DeleteSnapshot(failed), Patience);

        Assert.Equal(1L, Execute("SELECT count(*) FROM snapshot"));
    }

    /// <summary>Waits for a snapshot. The client's response precedes it, and a stopping voter does not wait for it.</summary>
    private Task UntilStoredAsync() => UntilAsync(() =>
        Execute("SELECT count(*) FROM sqlite_master WHERE name = 'snapshot'") is > 0L && Execute("SELECT count(*) FROM snapshot") is > 0L);

    private string[] PutAside() => Directory.GetFiles(Folder, "snapshots.db.damaged-*");

    /// <summary>Overwrites the whole snapshot file.</summary>
    private async Task DamageAsync(SafeFileHandle file)
    {
        try
        {
            Execute("PRAGMA wal_checkpoint(TRUNCATE)");
            await RandomAccess.WriteAsync(file, Enumerable.Repeat((byte)'x', (int)RandomAccess.GetLength(file)).ToArray(), fileOffset: 0);
        }
        catch (SqliteException)
        {
            // The file is already damaged, or is being set aside.
        }
    }

    private object? Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(Folder, "snapshots.db")};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}
