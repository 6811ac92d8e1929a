using Akka.Consensus.Actors;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter whose disk is full for a while.</summary>
public sealed class BackoffSpec : TestBed
{
    private const int Failures = 5;
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(100);

    [Fact(DisplayName = "A role that keeps failing should restart with exponential backoff, and vote once its journal is writable")]
    public async Task A_role_that_fails_should_be_started_again_after_a_wait_that_doubles()
    {
        await using var voter = new SoleVoter(Folder,
            $"journal.store = sqlite, restart {{ min-backoff = {Shortest.TotalMilliseconds}ms, max-backoff = 1h }}");
        voter.Restarts.AreExpected = true;
        var errors = new Recorder<Error>().Listen(voter.System);
        await voter.LockOnceAsync();
        Execute("CREATE TRIGGER full BEFORE INSERT ON journal BEGIN SELECT RAISE(ABORT, 'the disk is full'); END");
        var voting = voter.LockOnceAsync();

        var failed = await errors.TakeAsync(Failures, error => error.LogClass == typeof(RoleActor));

        Execute("DROP TRIGGER full");

        await voting;
        var waits = failed.Zip(failed.Skip(1), (one, next) => next.Timestamp - one.Timestamp);
        Assert.All(waits.Index(), w => Assert.True(w.Item >= Shortest * Math.Pow(2, w.Index), string.Join(", ", waits)));
    }

    private void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(Folder, "journal.db")};Pooling=false;Default Timeout=30");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
