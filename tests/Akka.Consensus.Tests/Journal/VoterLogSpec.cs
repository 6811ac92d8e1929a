using Akka.Consensus.Actors;
using Akka.Consensus.Journal.LogFile;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter on its log file.</summary>
public sealed class VoterLogSpec : IDisposable
{
    private const string Acceptor = "default-acceptor";

    private readonly JournalFolder _folder = new();

    private string Log => _folder.In(JournalLog.FileName);

    [Theory(DisplayName = "A voter should refuse a file whose batches are intact, when a row")]
    [InlineData("is altered")]
    [InlineData("is gone")]
    public async Task A_voter_should_refuse_when_a_row(string how)
    {
        await using (var first = new SoleVoter(_folder.Path))
            await first.LockOnceAsync();
        List<LogRecord> rows;
        using (var file = RowFile.Open(Log))
            rows = [.. file.Roles.SelectMany(role => file.Read(role, from: 0))];
        var victim = rows.FindIndex(r => r is { Role: Acceptor, Number: 3 });
        if (how == "is gone")
            rows.RemoveAt(victim);
        else
            rows[victim].Row![^1] ^= 1;
        var format = BatchFormat.New();
        await File.WriteAllBytesAsync(Log, [.. format.Header(), .. format.Write(BatchFormat.HeaderSize, rows)]);

        await using var voter = new SoleVoter(_folder.Path);
        var reason = await voter.FailedAsync();

        Assert.Contains($"'{Log}' is damaged", reason, StringComparison.Ordinal);
        Assert.Contains($"'{Acceptor}'", reason, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A voter whose configured founders differ from those in its journal should stop and report it")]
    public async Task A_voter_with_other_founders_should_stop()
    {
        await using (var first = new SoleVoter(_folder.Path))
            await first.LockOnceAsync();

        await using var voter = new SoleVoter(_folder.Path, "members = [node-1, node-2, node-3]");

        Assert.Contains("node-2", await voter.FailedAsync(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_voter_should_grant_nothing_while_its_file_cannot_be_written_and_go_on_afterwards()
    {
        await using (var voter = new SoleVoter(_folder.Path))
        {
            await voter.LockOnceAsync();
            voter.Restarts.AreExpected = true;
            var errors = new Recorder<Error>().Listen(voter.System);
            Task waiting;
            using (new RefusedWrites(Log))
            {
                waiting = voter.LockOnceAsync();
                await errors.TakeAsync(2, error => error.LogClass == typeof(RoleActor));
                Assert.False(waiting.IsCompleted);
            }

            await waiting;
        }

        await using var next = new SoleVoter(_folder.Path);
        await next.LockOnceAsync();
        Assert.False(next.Consensus.Failed.IsCompleted);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_voter_should_compact_its_file_and_start_again_from_it()
    {
        const string Settings = "snapshot-interval = 100, log-tail = 10, trim-interval = 100";
        var options = new LockOptions { Value = new string('v', 1_000) };
        long last;
        await using (var voter = new SoleVoter(_folder.Path, Settings))
        {
            await voter.LockOnceAsync();
            var locks = ReplicatedLocks.Get(voter.System);
            last = (await Task.WhenAll(Enumerable.Range(0, 50).Select(async client =>
            {
                var token = 0L;
                for (var i = 0; i < 120; i++)
                {
                    await using var held = await locks.Get($"{client}", options).AcquireAsync(Patience);
                    token = held.Token.Value;
                }

                return token;
            }))).Max();

            // The values alone take 6 MB. A snapshot that fell due during a slow one is left out, and only further entries bring the next.
            await UntilAsync(async () =>
            {
                await voter.LockOnceAsync();
                return new FileInfo(Log).Length <= 4 << 20;
            });
        }

        await using var next = new SoleVoter(_folder.Path, Settings);
        await next.LockOnceAsync();
        await using var later = await ReplicatedLocks.Get(next.System).Get("0").AcquireAsync(Patience);
        Assert.True(later.Token.Value > last);
    }

    public void Dispose() => _folder.Dispose();
}
