using Akka.Consensus.Actors;
using Akka.Consensus.Journal.LogFile;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter whose disk is full for a while.</summary>
[Trait("Tier", "gate")]
public sealed class BackoffSpec : TestBed
{
    private const int Failures = 5;
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(100);

    [Fact(DisplayName = "A role that keeps failing should restart with exponential backoff, and vote once its journal is writable")]
    public async Task A_role_that_fails_should_be_started_again_after_a_wait_that_doubles()
    {
        await using var voter = new SoleVoter(Folder,
            $"restart {{ min-backoff = {Shortest.TotalMilliseconds}ms, max-backoff = 1h }}");
        voter.Restarts.AreExpected = true;
        var errors = new Recorder<Error>().Listen(voter.System);
        await voter.LockOnceAsync();
        Task voting;
        List<Error> failed;

        using (new RefusedWrites(Path.Combine(Folder, JournalLog.FileName)))
        {
            voting = voter.LockOnceAsync();
            failed = [.. await errors.TakeAsync(Failures, error => error.LogClass == typeof(RoleActor))];
        }

        await voting;
        var waits = failed.Zip(failed.Skip(1), (one, next) => next.Timestamp - one.Timestamp);
        Assert.All(waits.Index(), w => Assert.True(w.Item >= Shortest * Math.Pow(2, w.Index), string.Join(", ", waits)));
    }
}
