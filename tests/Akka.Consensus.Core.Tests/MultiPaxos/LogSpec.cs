using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;
using Log = Akka.Consensus.Core.MultiPaxos.Log;

namespace Akka.Consensus.Core.Tests.MultiPaxos;

/// <summary>The in-memory part of the log is bounded in bytes.</summary>
public sealed class LogSpec
{
    private static readonly int Size = Entry(1).Size;

    [Fact(DisplayName = "A log should report the byte size of any range, also after truncation at either end")]
    public void A_log_should_know_its_bytes()
    {
        var log = new Log(new LogIndex(10));
        for (var i = 0; i < 10; i++)
            log.Add(Entry(i));

        log.TruncateAfter(new LogIndex(18));
        log.TrimUpTo(new LogIndex(12));

        Assert.Equal((6 * Size, 2 * Size), (log.BytesBetween(log.Start, log.Last), log.BytesBetween(new LogIndex(15), new LogIndex(17))));
        Assert.Equal(new LogIndex(14), log.StartOfLast(3 * Size, new LogIndex(17)));
        Assert.Equal(new LogIndex(15), log.StartOfLast(3 * Size - 1, new LogIndex(17)));
        Assert.Equal(new LogIndex(17), log.StartOfLast(0, new LogIndex(17)));
        Assert.Equal(log.Start, log.StartOfLast(long.MaxValue, log.Last));
    }

    [Fact(DisplayName = "A leader should limit the chosen entries that it keeps by bytes, however few they are")]
    public void A_leader_should_keep_no_more_bytes_than_it_may()
    {
        var settings = new GroupSettings { KeptBytes = 16 * Size };
        var log = new BallotLog(LogIndex.Zero, Fingerprint.Empty, LogIndex.Zero, settings);
        for (var i = 1; i <= 100; i++)
        {
            log.Add([Entry(i)]);
            log.CommitUpTo(log.Last);
            log.Trim();
            Assert.InRange(log.Last - log.Start, Math.Min(i, 16), 18);
        }
    }

    private static ExpireSession Entry(int number) => new(new SessionId(number));
}
