using Akka.Consensus.Journal.Postgres;

namespace Akka.Consensus.Journal;

/// <summary>Opens the database configured by <c>akka.consensus.journal.store</c>.</summary>
internal static class JournalStores
{
    /// <summary>Opens the database, and creates it if necessary.</summary>
    /// <exception cref="JournalException">The database cannot be used. Nothing stays open or locked.</exception>
    public static IJournalStore Open(JournalSettings settings) => settings.Store == JournalSettings.PostgreSql
        ? PostgresStore.Open(settings)
        : EmbeddedStore.Open(settings);
}
