using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Seats on SQL Server. Each spec has a database of its own.</summary>
[Collection(SqlServerSeats.Name)]
[Trait("Tier", "long")]
public sealed class SqlServerSeatSpec(SqlServer server) : SeatSpec
{
    private readonly string _database = server.CreateDatabase();

    protected override string Provider => "SqlServer";

    protected override string Connection => server.ConnectionTo(_database);

    public override async Task DisposeAsync()
    {
        try
        {
            await base.DisposeAsync();
        }
        finally
        {
            server.DropDatabase(_database);
        }
    }

    protected override object? Execute(string sql) => server.Execute(_database, sql);

    // SQL Server checks a constraint only for the columns that an update sets, so the hold is still renewed.
    protected override void RefuseInserts() =>
        Execute("ALTER TABLE journal WITH NOCHECK ADD CONSTRAINT refuse CHECK (sequence_number < 0)");

    protected override void AllowInserts() => Execute("ALTER TABLE journal DROP CONSTRAINT refuse");
}

/// <summary>Runs one spec at a time, because dropping a database clears all connection pools.</summary>
[CollectionDefinition(Name)]
public sealed class SqlServerSeats : ICollectionFixture<SqlServer>
{
    public const string Name = "seats on SQL Server";
}
