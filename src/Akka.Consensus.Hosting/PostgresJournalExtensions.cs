using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Configures where a voter stores its journal. The default is a log file in the node's data directory.</summary>
public static class PostgresJournalExtensions
{
    /// <summary>
    /// Stores a voter's journal and snapshots in a PostgreSQL database. Each voter needs its own database: voters that share one
    /// fail together. The application must reference the package Npgsql.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="connectionString">
    /// The Npgsql connection string. Connect directly, without a pooler, and never to a standby or a server that may become one.
    /// </param>
    public static AkkaConfigurationBuilder WithPostgresJournal(this AkkaConfigurationBuilder builder, string connectionString)
    {
        ArgumentException.ThrowIfNullOrEmpty(connectionString);
        return builder.AddHocon(new Hocon("akka.consensus.journal").Add("store", "postgresql").Add("connection-string",
            connectionString).ToConfig(),
            HoconAddMode.Prepend);
    }
}
