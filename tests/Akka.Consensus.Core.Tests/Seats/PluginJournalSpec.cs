using Akka.Consensus.Core.Seats;
using Xunit;

namespace Akka.Consensus.Core.Tests.Seats;

/// <summary>What a voter with the store <c>plugin</c> asks PostgreSQL before a row counts.</summary>
public sealed class PluginJournalSpec
{
    private readonly PluginJournal _journal = new(new CommitTimes(), showsCancelledCommits: true);
    private bool _hasStandby;
    private bool _hasRows = true;

    [Fact]
    public void Only_a_server_with_a_standby_should_get_updates()
    {
        Assert.Equal("insert read", Write(TimeSpan.Zero));
        Assert.Equal("insert", Write(TimeSpan.Zero));

        _hasStandby = true;

        Assert.Equal("insert read update", Write(TimeSpan.FromSeconds(1)));
        Assert.Equal("insert update", Write(TimeSpan.Zero));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_recovered_row_should_count_only_if_the_primary_has_it(bool hasStandby)
    {
        var (lacking, found) = (new Outcome(), new Outcome());

        (_hasStandby, _hasRows) = (hasStandby, false);
        Run(_journal.Adopt("role", 7, lacking), TimeSpan.Zero);
        _hasRows = true;
        Run(_journal.Adopt("role", 7, found), TimeSpan.Zero);

        Assert.Equal((true, false), (lacking.HasFailed, found.HasFailed));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_denial_should_excuse_a_failed_update(bool isDenied)
    {
        var outcome = new Outcome();
        foreach (var check in Subprocedure.Expand(_journal.Adopt("role", 7, outcome)).Cast<CheckRows>())
            (check.HasStandby, check.IsDenied, check.Failure) = check.Update is null ? (true, false, null) : (false, isDenied, "Failed.");

        Assert.Equal((!isDenied, isDenied), (outcome.HasFailed, _journal.Denial is not null));
    }

    private string Write(TimeSpan duration) => Run(_journal.Write([new RowBatch("role", 1, [[1]])], new Outcome()), duration);

    private string Run(IEnumerable<Statement> procedure, TimeSpan duration) =>
        string.Join(' ', Subprocedure.Expand(procedure).Take(10).Select(statement => Answer(statement, duration)));

    private string Answer(Statement statement, TimeSpan duration)
    {
        statement.AnsweredAt = duration;
        if (statement is not CheckRows check)
            return statement is InsertRows ? "insert" : $"{statement}";
        (check.HasStandby, check.HasUpdated) = (_hasStandby, _hasRows && check.Update is not null);
        foreach (var range in _hasRows ? check.Ranges : [])
            (range.Count, range.Highest) = (range.Last - range.First + 1, range.Last);
        return check.Update is null ? "read" : "update";
    }
}
