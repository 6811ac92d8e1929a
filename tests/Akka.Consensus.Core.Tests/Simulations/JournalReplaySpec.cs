using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Which journal rows a role replays, and which are deleted.</summary>
public sealed class JournalReplaySpec
{
    [Theory(DisplayName = "Replay should skip a gap only up to a checkpoint, and otherwise stop and report the missing row")]
    [InlineData("1 2 3", "1 2 3", null)]
    [InlineData("1 2 3R 4", "1 2 3R 4", null)]
    [InlineData("3R 4", "3R 4", null)]
    [InlineData("2 3R 4", "3R 4", null)]
    [InlineData("2 3 4 5R 6", "5R 6", null)]
    [InlineData("1 4 5R 6", "1 5R 6", null)]
    [InlineData("1 3 5 7R", "1 7R", null)]
    [InlineData("2R 4 5R", "2R 5R", null)]
    [InlineData("", "", null)]
    [InlineData("2 3", "", 1L)]
    [InlineData("1 3", "1", 2L)]
    [InlineData("1 3 5", "1", 2L)]
    [InlineData("2R 3 5", "2R 3", 4L)]
    [InlineData("2 3R 5", "3R", 4L)]
    public void A_role_should_take_back(string rows, string taken, long? missing)
    {
        var replay = new JournalReplay();

        var read = rows.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Where(r => replay.Read(long.Parse(r.TrimEnd('R'), null), r.EndsWith('R'))).ToList();

        Assert.Equal(taken.Split(' ', StringSplitOptions.RemoveEmptyEntries), read);
        Assert.Equal(missing, replay.Missing);
    }

    [Fact(DisplayName = "Rows should be deleted one step at a time, up to the last obsolete row")]
    public void Rows_should_be_deleted_in_steps()
    {
        var asked = new List<long>();
        var sweeper = new JournalSweeper(asked.Add, step: 3);
        sweeper.Start();

        sweeper.SweepUpTo(8);
        Assert.Equal([3], asked);
        sweeper.SweepUpTo(10);
        sweeper.Swept();
        sweeper.Swept();
        sweeper.Swept();
        sweeper.Swept();

        Assert.Equal([3, 6, 9, 10], asked);
    }

    [Fact(DisplayName = "A failed deletion step should be retried at the next sweep, and deletion should resume after a restart")]
    public void A_deletion_should_be_gone_on_with()
    {
        var asked = new List<long>();
        var sweeper = new JournalSweeper(asked.Add, step: 3);
        sweeper.Start();
        sweeper.SweepUpTo(8);
        sweeper.Failed();
        sweeper.SweepUpTo(9);
        Assert.Equal([3, 3], asked);

        asked.Clear();
        var next = new JournalSweeper(asked.Add, step: 3);
        for (var number = 4; number <= 11; number++)
            next.Recovered(number, replacesAllBefore: number is 9 or 10);
        next.Start();
        next.Swept();
        next.Swept();

        Assert.Equal([6, 9], asked);
    }
}
