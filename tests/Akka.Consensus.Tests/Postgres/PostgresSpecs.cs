using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>The specs of transactions over databases, which share a server.</summary>
[CollectionDefinition(Name)]
public sealed class PostgresSpecs : ICollectionFixture<PostgresServer>
{
    public const string Name = "PostgreSQL";
}

/// <summary>The specs of voters and guards that use databases, which share a second server.</summary>
[CollectionDefinition(Name)]
public sealed class PostgresVoters : ICollectionFixture<PostgresServer>
{
    public const string Name = "PostgreSQL of voters";
}

/// <summary>The specs of seats, which share a third server. The specs of one server run one after another.</summary>
[CollectionDefinition(Name)]
public sealed class PostgresSeats : ICollectionFixture<PostgresServer>
{
    public const string Name = "PostgreSQL of seats";
}
