using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>An entity takes a snapshot every hour, and restarts after each. The number of its last event is that of the hour.</summary>
public sealed class JournalPruningSpec
{
    private const int Retention = 24;

    private ParticipantCheckpoint _kept = new([], [], [], []);

    [Fact]
    public void Events_should_stay_for_the_retention_and_at_most_a_quarter_longer()
    {
        var limits = Enumerable.Range(1, 200).Select(hour => (Hour: hour, Limit: Save(hour, clock: hour))).ToList();

        Assert.All(limits.Take(Retention), each => Assert.Equal(0, each.Limit));
        Assert.All(limits.Skip(Retention), each => Assert.InRange(each.Hour - each.Limit, Retention, 5 * Retention / 4));
        Assert.Equal(5, _kept.Marks.Count);
    }

    [Theory]
    [InlineData(10_000, 1)]
    [InlineData(10_000, 1000)]
    [InlineData(-10_000, 1)]
    [InlineData(-10_000, 1000)]
    public void A_wrong_clock_should_neither_delete_young_events_nor_end_the_pruning(int error, int hours)
    {
        for (var wrongFrom = 1; wrongFrom < 50; wrongFrom++)
        {
            (_kept, var limit) = (new([], [], [], []), 0L);
            for (var hour = 1; hour <= 200; hour++)
            {
                limit = Save(hour, clock: hour >= wrongFrom && hour < wrongFrom + hours ? hour + error : hour);
                Assert.True(limit == 0 || hour - limit >= Retention / 2);
            }

            Assert.True(limit > 150);
        }
    }

    [Fact]
    public void A_longer_retention_should_apply_to_the_marks_of_a_shorter_one()
    {
        for (var hour = 1; hour <= 100; hour++)
            Save(hour, clock: hour);

        Assert.Equal(0, Save(101, clock: 101, retention: 2 * Retention));
    }

    private long Save(int hour, int clock, int retention = Retention)
    {
        var pruning = new JournalPruning(TimeSpan.FromHours(retention));
        pruning.Restore(_kept);
        _kept = pruning.AddTo(_kept, new PruningMark(hour, TimeSpan.FromHours(clock)));
        pruning.Saved();
        return pruning.Limit;
    }
}
