using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Names the database from which a voter imports its journal.</summary>
public static class PostgresJournalExtensions
{
    /// <summary>
    /// Copies a voter's journal and snapshot from its PostgreSQL database into its data directory at the first start. The node then uses
    /// only that directory. The application must reference the package Npgsql.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="connectionString">The Npgsql connection string. Connect to the primary, without a pooler.</param>
    public static AkkaConfigurationBuilder WithPostgresJournal(this AkkaConfigurationBuilder builder, string connectionString)
    {
        ArgumentException.ThrowIfNullOrEmpty(connectionString);
        return builder.AddHocon(new Hocon("akka.consensus.journal").Add("store", "postgresql").Add("connection-string",
            connectionString).ToConfig(),
            HoconAddMode.Prepend);
    }
}
