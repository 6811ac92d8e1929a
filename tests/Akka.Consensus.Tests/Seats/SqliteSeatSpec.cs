using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Journal;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using LinqToDB;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Seats on SQLite, with the cases that do not depend on the database.</summary>
[StartsEarly]
public sealed class SqliteSeatSpec : SeatSpec
{
    private const string TrimsOften = "snapshot-interval = 3, log-tail = 0, trim-interval = 3";

    protected override string Provider => "SQLite.MS";

    protected override string Connection => SqliteDatabase();

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_copy_of_the_database_should_wait_say_why_raise_the_tokens_and_leave_the_original_alone()
    {
        const string Short = "seats.takeover-wait = 10s";
        var original = await StartAsync(Short);
        await original.DecideAsync("first");
        Execute($"VACUUM INTO '{Folder}/copy.db'");
        var token = await original.TokenAsync();

        var copy = await StartAsync(Short, akka => akka.WithSqlPersistence(SqliteDatabase("copy"), Provider));

        await UntilAsync(() => copy.Log.Any(line => line.Contains("s more for the seat seat-0", StringComparison.Ordinal))
            || copy.Consensus.JournalOpened.IsCompleted);
        if (await copy.CheckAsync(ReadinessHealthCheck.Name) is var ready && !copy.Consensus.JournalOpened.IsCompleted)
            Assert.Equal((HealthStatus.Unhealthy, true), (ready.Status, ready.Description!.Contains("takeover-wait")));
        Assert.True(await copy.TokenAsync() > token);
        Assert.Equal("first", await copy.DecideAsync("second"));
        Assert.False(copy.Consensus.Peers.Routes.Gates.TryPass(Cluster.Cluster.Get(original.System).SelfAddress));
    }

    [Fact]
    public async Task A_process_should_wait_for_the_seat_of_the_only_voter_if_that_is_stopping()
    {
        var old = await StartAsync();
        var token = await old.TokenAsync();
        old.Consensus.View.IsStopping = true;
        await UntilAsync(() => old.Keeper.Read(holder => holder.View.Table.Seats[0].IsStopping));

        var next = await StartAsync();

        Assert.Equal(old.Id, next.Id);
        Assert.Contains("whose holder is stopping", (await next.CheckAsync(ReadinessHealthCheck.Name)).Description);
        await UntilAsync(() => next.Log.Any(line => line.Contains("whose holder is stopping", StringComparison.Ordinal)));
        await old.DisposeAsync();
        Assert.True(await next.TokenAsync() > token);
        Assert.Equal(Cluster.Cluster.Get(next.System).SelfAddress, next.Consensus.Peers.Find(new NodeId(next.Id)));
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task The_last_of_three_voters_should_become_the_only_one_and_keep_what_the_others_have_decided()
    {
        const string WithKey = "group-key = a-key-that-all-three-replicas-have";
        var all = await Task.WhenAll(StartAsync(WithKey), StartAsync(WithKey), StartAsync(WithKey));
        await Task.WhenAll(all.Select(replica => replica.UntilVotersAsync(3)));
        await all[1].DecideAsync("first");
        var (token, last) = (await all[2].TokenAsync(), all[0]);

        // Without a hold, they cannot hand over their votes.
        Array.ForEach(all[1..], replica => replica.Keeper.Lose(new JournalException("The test ends this hold.")));
        await Task.WhenAll(all[1..].Select(replica => replica.DisposeAsync().AsTask()));

        await last.UntilVotersAsync(1);
        await UntilAsync(() => last.Keeper.Read(holder => holder.View.Table.Seats.Count(seat => !seat.IsFree)) == 1);
        Assert.True(await last.TokenAsync() > token);
        Assert.Equal("first", await last.DecideAsync("second"));
        await Task.WhenAll(StartAsync(WithKey), StartAsync(WithKey));
        await last.UntilVotersAsync(3);
    }

    [Theory]
    [InlineData("message = randomblob(40)")]
    [InlineData("identifier = 987654")]
    public async Task The_last_of_three_voters_should_borrow_the_other_seat_if_the_first_is_damaged(string damage)
    {
        var all = await Task.WhenAll(StartAsync(), StartAsync(), StartAsync());
        await Task.WhenAll(all.Select(replica => replica.UntilVotersAsync(3)));
        all = [.. all.OrderByDescending(replica => replica.Id, StringComparer.Ordinal)];
        var (token, last) = (await all[0].TokenAsync(), all[0]);

        Array.ForEach(all[1..], replica => replica.Keeper.Lose(new JournalException("The test ends this hold.")));
        Execute($"UPDATE journal SET {damage} WHERE {OfAcceptor} AND sequence_number = 2");
        await Task.WhenAll(all[1..].Select(replica => replica.DisposeAsync().AsTask()));

        await last.UntilVotersAsync(1);
        Assert.True(await last.TokenAsync() > token);
        Assert.Contains(last.Log, line => line.Contains("The borrowed seat seat-0 cannot vote", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Two_phase_commit_should_warn_once()
    {
        var replica = await StartAsync();
        var commit = Akka.Consensus.Transactions.AtomicCommit.Get(replica.System);
        commit.Begin();

        commit.Begin(new() { Protocol = Core.AtomicCommit.CommitProtocol.TwoPhase });
        commit.Begin(new() { Protocol = Core.AtomicCommit.CommitProtocol.TwoPhase });

        await UntilAsync(() => replica.Log.Count(line => line.Contains("two-phase commit can block", StringComparison.Ordinal)) == 1);
    }

    [Fact]
    public async Task A_new_group_should_ignore_the_snapshots_of_a_discarded_one()
    {
        await using (var former = await StartAsync("snapshot-interval = 1"))
        {
            await former.TokenAsync();
            await UntilAsync(() => Execute("SELECT count(*) FROM snapshot") is > 0L);
        }

        Execute("DELETE FROM journal WHERE persistence_id LIKE 'akka-consensus/default/%'");

        var next = await StartAsync();
        await next.TokenAsync();
        Assert.Null(JournalExtension.Get(next.System).Snapshots.Load("default-learner", NoLogger.Instance));
        Assert.Contains(next.Keeper.Database.Warnings, line => line.Contains("snapshots of a former group", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Another_application_in_the_same_group_should_stop()
    {
        var first = await StartAsync();
        await first.TokenAsync();
        Configuration.Config settings = $$"""
            akka { loglevel = OFF, actor.provider = cluster, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            akka.consensus { in-database = on, data-dir = {{Quoted(Folder)}} }
            """;

        var other = Actor.ActorSystem.Create("billing",
            Consensus.Identify(settings.WithFallback(SqlPlugins.For(Provider, Connection))));

        Assert.Contains("its own akka.consensus.group", await Consensus.Get(other).Failed.WaitAsync(Patience));
        await other.Terminate();
        await LocalGroup.UntilClosedAsync(other);
        Assert.False(first.Consensus.Failed.IsCompleted);
        Assert.Single(first.Consensus.Peers.Identity.Membership.Members);
    }

    [Fact]
    public async Task A_trim_should_leave_no_gap_in_the_newest_rows_at_which_the_applications_queries_would_pause()
    {
        const string Gaps = "SELECT max(ordering) - count(*) FROM journal";
        await using (var replica = await StartAsync($"{TrimsOften}, seats.delete-delay = 1h"))
        {
            // The log is trimmed behind a snapshot, so several of them imply a trim.
            var tenth = (await replica.Keeper.Opened).SnapshotNumber(10);
            await UntilAsync(async () => await replica.TokenAsync() > 0
                && Execute($"SELECT count(*) FROM snapshot WHERE sequence_number >= {tenth}") is > 0L);
        }

        Assert.Equal(0L, Execute(Gaps));
        await StartAsync("seats.delete-delay = 1h");
        await UntilAsync(() => Execute(Gaps) is > 0L);
    }

    [Fact]
    public async Task Seats_with_plugins_of_their_own_should_leave_the_applications_tables_alone()
    {
        var replica = await StartAsync("""
            journal.journal-plugin-id = akka.persistence.journal.seats, journal.snapshot-plugin-id = akka.persistence.snapshot-store.seats
            """, akka => akka
            .WithSqlPersistence(SqliteDatabase("events"), Provider)
            .WithSqlPersistence(Connection, Provider, pluginIdentifier: "seats", isDefaultPlugin: false));

        await replica.TokenAsync();

        Assert.NotEqual(0L, Execute($"SELECT count(*) FROM journal WHERE {OfAcceptor}"));
        Assert.False(File.Exists($"{Folder}/events.db"));
    }

    [Fact]
    public async Task A_late_row_of_a_former_holder_should_be_skipped_after_a_trim()
    {
        await using (var former = await StartAsync())
            await former.TokenAsync();
        Execute($"CREATE TABLE late AS SELECT * FROM journal WHERE {OfAcceptor} AND sequence_number = 3");
        long token = 0;
        await using (var successor = await StartAsync($"{TrimsOften}, seats.delete-delay = 1ms"))
        {
            await UntilAsync(async () => (token = await successor.TokenAsync()) > 0
                && Execute($"SELECT min(sequence_number) FROM journal WHERE {OfAcceptor}") is > 4L);
        }

        Execute("INSERT INTO journal SELECT * FROM late");

        Assert.True(await (await StartAsync()).TokenAsync() > token);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_removed_seat_should_get_a_new_id_and_leave_no_rows()
    {
        var voter = await StartAsync();
        var ids = new List<string>();
        for (var life = 0; life < 3; life++)
        {
            var learner = await StartAsync("snapshot-interval = 1");
            await UntilAsync(() => learner.Consensus.Peers.OwnLearner is not null);
            await learner.TokenAsync();
            await UntilAsync(() => Execute("SELECT count(*) FROM snapshot") is > 0L);
            ids.Add(learner.Id);
            var seat = await learner.Keeper.Opened;
            await UntilAsync(() => Execute("SELECT count(*) FROM journal WHERE persistence_id LIKE '%#seat-1%' AND NOT deleted "
                + $"AND sequence_number <= {seat.RowBase}") is 0L);
            Assert.Equal(0L, Execute($"SELECT count(*) FROM snapshot WHERE sequence_number < {seat.SnapshotBase}"));
            await learner.DisposeAsync();
            await ConsensusMembers.Get(voter.System).ChangeAsync(MemberChange.Remove(ids[^1])).WaitAsync(Patience);
            await UntilAsync(() => voter.Keeper.Read(holder => holder.View.Table.Seats[1].IsRemoved));
        }

        Assert.Equal(["seat-1", "seat-1", "seat-1"], ids.Distinct().Select(id => NodeName.Of(new(id))));
        Assert.Equal(1L, Execute("SELECT count(DISTINCT persistence_id) FROM journal WHERE persistence_id LIKE '%#seat-1%-acceptor'"));
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_seat_with_a_damaged_journal_should_not_be_taken_again()
    {
        await using (var first = await StartAsync())
            await first.TokenAsync();
        Execute($"UPDATE journal SET message = randomblob(40) WHERE {OfAcceptor} AND sequence_number = 2");
        await using (var second = await StartAsync())
            Assert.Contains("No process takes this seat again", await second.Consensus.Failed.WaitAsync(Patience));

        var third = await StartAsync("seats.takeover-wait = 5s");

        Assert.StartsWith("seat-1~", third.Id, StringComparison.Ordinal);
        await UntilAsync(() => third.Consensus.JournalProblem?.Contains("Their journals are damaged") == true);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_group_on_disks_should_move_in_only_by_its_backup()
    {
        var (folder, file) = (Path.Combine(Folder, "disk"), Path.Combine(Folder, "backup"));
        await using (var voter = new SoleVoter(folder))
        {
            await voter.LockOnceAsync();
            await ConsensusRegister.Get(voter.System).DecideAsync("key", "first").WaitAsync(Patience);
            var client = new OperatorClient(Requests.Get(voter.System), Patience);
            BackupFile.Write(file, await BackupReader.TakeAsync(client, _ => { }, default));
        }

        Assert.Contains("restore-from", (await Assert.ThrowsAsync<JournalException>(() => StartAsync(folder: folder))).Message);
        for (var life = 0; life < 2; life++)
        {
            await using var replica = await StartAsync($"seats.restore-from = {Quoted(file)}", folder: folder);
            Assert.Equal("first", await replica.DecideAsync("second"));
            Assert.True(replica.Consensus.Peers.Identity.Membership is { Epoch: 1, Level: Versions.Current, HasSeats: true });
        }
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_backup_of_seats_should_be_restored_onto_a_disk_with_the_format_of_disks()
    {
        var (folder, file) = (Path.Combine(Folder, "disk"), Path.Combine(Folder, "backup"));
        await using (var replica = await StartAsync())
        {
            await replica.TokenAsync();
            await replica.DecideAsync("first");
            var client = new OperatorClient(Requests.Get(replica.System), Patience);
            BackupFile.Write(file, await BackupReader.TakeAsync(client, _ => { }, default));
        }

        var config = $"akka.consensus {{ node-id = node-1, members = [node-1], data-dir = {Quoted(folder)} }}";
        await using (var offline = new OfflineNode(config))
            await offline.RestoreAsync(BackupFile.Read(file), epoch: 1);

        await using var voter = new SoleVoter(folder);
        await voter.LockOnceAsync();
        Assert.Equal("first", await ConsensusRegister.Get(voter.System).DecideAsync("key", "second").WaitAsync(Patience));
        Assert.True(voter.Consensus.Peers.Identity.Membership is { Epoch: 1, Level: Versions.Current, HasSeats: false });
    }

    [Fact]
    public async Task A_seat_should_use_the_data_options_and_store_a_large_snapshot_above_its_predecessors()
    {
        void Persist(AkkaConfigurationBuilder akka) => akka.WithSqlPersistence(new DataOptions().UseConnectionString(Provider, Connection));

        foreach (var mebibytes in (int[])[5, 3])
        {
            await using var replica = await StartAsync(persistence: Persist);
            await replica.Consensus.JournalOpened;
            var table = JournalExtension.Get(replica.System).Snapshots;

            table.Save("other", SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes), NoLogger.Instance);

            Assert.Equal(mebibytes, table.Load("other", NoLogger.Instance) is { IsWhole: true } loaded ? loaded.Index.Value : 0);
            var seat = await replica.Keeper.Opened;
            Assert.Equal(0L, Execute($"SELECT count(*) FROM snapshot WHERE sequence_number NOT BETWEEN {seat.SnapshotNumber(1)} "
                + $"AND {seat.SnapshotNumber(100)} AND persistence_id LIKE '%/other%'"));
        }
    }

    [Fact]
    public async Task A_stopped_replica_should_close_its_connections()
    {
        var replica = await StartAsync();
        await replica.TokenAsync();
        Assert.Equal(OperatingSystem.IsMacOS(), OpenFiles.Below(Folder).Count == 0);

        await replica.DisposeAsync();

        await UntilNoFileIsOpenAsync();
    }

    [Fact]
    public async Task A_table_without_the_unique_index_should_be_refused_with_the_remedy()
    {
        void Persist(AkkaConfigurationBuilder akka) => akka.WithSqlPersistence(Connection, Provider, autoInitialize: false);
        await (await StartAsync()).DisposeAsync();
        Execute("DROP INDEX journal_uq");

        await RepairAsync(Persist);

        await (await StartAsync(persistence: Persist)).TokenAsync();
    }

    [Theory]
    [InlineData("name = pod", "Remove akka.consensus.name")]
    [InlineData("join = on", "takes the place of akka.consensus.join")]
    [InlineData("voters = 2", "must be odd")]
    [InlineData("seats.takeover-wait = 1s", "at least 5s")]
    [InlineData("journal.store = sqlite", "Remove akka.consensus.journal.store")]
    [InlineData("journal.journal-plugin-id = akka.persistence.journal.inmem", "Call WithSqlPersistence")]
    public async Task A_wrong_setting_should_be_refused_before_the_database_is_used(string settings, string remedy)
    {
        Assert.Contains(remedy, (await Assert.ThrowsAsync<ConsensusConfigurationException>(() => StartAsync(settings))).Message);
        Assert.Empty(Directory.GetFileSystemEntries(Folder));
    }

    [Fact]
    public async Task A_missing_unique_index_should_be_created_if_the_plugin_creates_its_tables()
    {
        await (await StartAsync()).DisposeAsync();
        Execute("DROP INDEX journal_uq");

        await (await StartAsync()).TokenAsync();

        Assert.Equal(1L, Execute("SELECT count(*) FROM sqlite_master WHERE name = 'journal_uq'"));
    }

    protected override object? Execute(string sql) => SqliteStatement.Execute(Connection, sql);

    protected override void RefuseInserts() =>
        Execute("CREATE TRIGGER refuse BEFORE INSERT ON journal BEGIN SELECT RAISE(ABORT, 'the disk is full'); END");

    protected override void AllowInserts() => Execute("DROP TRIGGER refuse");

    private async Task RepairAsync(Action<AkkaConfigurationBuilder> persistence)
    {
        var refusal = await Assert.ThrowsAsync<JournalException>(() => StartAsync(persistence: persistence));
        Execute(refusal.Message[refusal.Message.IndexOf("CREATE", StringComparison.Ordinal)..]);
    }
}
