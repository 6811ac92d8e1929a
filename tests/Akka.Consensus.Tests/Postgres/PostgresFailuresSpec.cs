using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>PostgreSQL's reports of corrupt pages are classified as damage, and no other failure is.</summary>
public sealed class PostgresFailuresSpec
{
    [Theory(DisplayName = "A PostgreSQL failure should be classified as damage only if it reports a corrupt page")]
    [InlineData("XX001", true)]
    [InlineData("XX002", true)]
    [InlineData("23505", false)]
    [InlineData("53100", false)]
    [InlineData("57P01", false)]
    public void A_failure_should_be_taken_for_damage_only_if_it_is(string state, bool isDamage)
    {
        var failure = new PostgresException("it failed", "ERROR", "ERROR", state);

        Assert.Equal(isDamage,
            JournalFailures.FindDamage(new InvalidOperationException("the stream failed", failure), PostgresFailures.IsDamage) is not null);
        Assert.Equal(isDamage, PostgresFailures.Explain("db", failure) is JournalCorruptException);
    }
}
