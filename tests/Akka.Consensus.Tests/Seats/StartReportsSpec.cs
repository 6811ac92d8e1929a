using Akka.Consensus.Seats;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

public sealed class StartReportsSpec
{
    [Fact]
    public void A_lasting_failure_should_be_logged_within_seconds_and_so_should_the_next_one() =>
        Assert.Equal([2, 17, 20, 35], Reported(second => (second < 20 ? "no connection" : "no right", true)));

    [Fact]
    public void A_wait_or_a_lost_race_should_be_logged_only_at_intervals() =>
        Assert.Equal([15, 30], Reported(second => second % 4 == 0 ? ("duplicate key", true) : ("a voter is unresponsive", false)));

    [Fact]
    public void The_summary_should_have_each_reported_problem_once()
    {
        var reports = new StartReports();

        for (var second = 0; second < 40; second++)
            reports.TryReport(TimeSpan.FromSeconds(second), second < 20 ? "no connection" : "no right", isFailure: true);

        Assert.Collection(reports.Summary, line => Assert.EndsWith("after 2 s. no connection", line, StringComparison.Ordinal),
            line => Assert.EndsWith("after 20 s. no right", line, StringComparison.Ordinal));
    }

    private static List<int> Reported(Func<int, (string Problem, bool IsFailure)> at)
    {
        var reports = new StartReports();
        return [.. Enumerable.Range(0, 40).Where(s => reports.TryReport(TimeSpan.FromSeconds(s), at(s).Problem, at(s).IsFailure))];
    }
}
