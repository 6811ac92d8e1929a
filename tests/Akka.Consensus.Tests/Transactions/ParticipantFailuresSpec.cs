using System.Data.Common;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Which failures of a journal are blamed on the entity.</summary>
public sealed class ParticipantFailuresSpec : TestBed
{
    [Theory]
    [InlineData("22021", false, 1, true)]
    [InlineData("22001", true, 2, false)]
    [InlineData("22001", true, 3, true)]
    [InlineData("23505", true, 3, false)]
    [InlineData("57P01", false, 3, false)]
    [InlineData(null, false, 3, false)]
    public void Only_refused_data_should_count_as_a_lasting_failure_of_the_journal(string? state, bool isWrite, int times, bool isLasting)
    {
        var system = StartSystem("failures", Silent);
        var (failures, cause) = (ParticipantFailures.Of(system), new AggregateException(new SqlFailure(state)));

        for (var i = 0; i < times; i++)
        {
            failures.Clear("carol", hasWritten: false);
            failures.Add("carol", isWrite, cause, ParticipantFailures.IsAboutData(cause));
        }

        Assert.Equal(isLasting, failures.FindLasting("carol") is not null);
        failures.Clear("carol", hasWritten: true);
        Assert.Null(failures.FindLasting("carol"));
    }

    [Fact]
    public void An_open_circuit_breaker_should_not_blame_an_entity_for_the_data_of_another()
    {
        var open = new Pattern.OpenCircuitException("The breaker is open.", new SqlFailure("22021"));

        Assert.False(ParticipantFailures.IsAboutData(open));
        Assert.False(ParticipantFailures.IsAboutData(new AggregateException(open)));
    }

    internal sealed class SqlFailure(string? state) : DbException("The database has refused.")
    {
        public override string? SqlState => state;
    }
}
