using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter whose disk is full for a while.</summary>
public sealed class BackoffSpec : IDisposable
{
    private const int Failures = 5;
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(100);

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    [Fact(DisplayName = "A role that keeps failing should restart with exponential backoff, and vote once its journal is writable")]
    public async Task A_role_that_fails_should_be_started_again_after_a_wait_that_doubles()
    {
        await using var voter = new SoleVoter(_folder,
            $"journal.store = sqlite, restart {{ min-backoff = {Shortest.TotalMilliseconds}ms, max-backoff = 1h }}");
        voter.Restarts.AreExpected = true;
        using var errors = Inbox.Create(voter.System);
        voter.System.EventStream.Subscribe(errors.Receiver, typeof(Error));
        await voter.LockOnceAsync();
        Execute("CREATE TRIGGER full BEFORE INSERT ON journal BEGIN SELECT RAISE(ABORT, 'the disk is full'); END");
        var voting = voter.LockOnceAsync();

        var failed = new List<DateTime>();
        while (failed.Count < Failures)
        {
            if (await errors.ReceiveAsync(Patience) is Error { LogClass: var source } error && source == typeof(RoleActor))
                failed.Add(error.Timestamp);
        }

        Execute("DROP TRIGGER full");

        await voting;
        var waits = failed.Zip(failed.Skip(1), (one, next) => next - one);
        Assert.All(waits.Index(), w => Assert.True(w.Item >= Shortest * Math.Pow(2, w.Index), string.Join(", ", waits)));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(_folder, "journal.db")};Pooling=false;Default Timeout=30");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
