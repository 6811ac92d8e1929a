using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>How often a fault that repeats is logged, in virtual time.</summary>
public sealed class LogLimitSpec
{
    private readonly RecordedLog _log = new();
    private readonly LogLimit _limit;
    private int _second;

    public LogLimitSpec() => _limit = new LogLimit(_log) { Clock = () => TimeSpan.FromSeconds(_second) };

    [Fact]
    public void A_fault_should_pass_once_a_minute_with_its_count_whatever_other_kinds_do()
    {
        List<(int Second, long Count)> passed = [];

        for (; _second < 200; _second++)
        {
            _limit.TryPass("earlier fault", "a");
            if (_second >= 50 && _limit.TryPass("fault", out var count))
                passed.Add((_second, count));
        }

        Assert.Equal([(50, 1), (110, 60), (170, 60)], passed);
    }

    [Fact]
    public void A_thousand_subjects_should_get_twenty_entries_and_one_notice_a_minute()
    {
        var passed = 0;

        for (; _second < 120; _second++)
            passed += Enumerable.Range(0, 1000).Count(shard => _limit.TryPass("fault", $"{shard}", "shards"));

        Assert.Equal(40, passed);
        _log.ShouldBe("More than 20 shards have reported a fault", "More than 20 shards");
    }
}
