using System.Data.Common;
using Akka.Actor;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>
/// A voter's own PostgreSQL database, with its journal and snapshots. The high-water mark is in the node's data directory.
/// </summary>
/// <remarks>
/// Makes the same checks as the embedded store: the rows' chain of checksums, the high-water mark, and the journal's owner. The server
/// checks its pages itself.
/// </remarks>
internal sealed class PostgresStore : ISqlSnapshots
{
    private readonly PostgresDatabase _database;
    private readonly JournalDirectory _directory;
    private readonly PostgresHold _hold;
    private readonly CommitWatch _journalCommits = new();
    private readonly CommitWatch _snapshotCommits = new();

    private PostgresStore(PostgresDatabase database, JournalDirectory directory, HighWaterMark mark, PostgresHold hold, string? notice)
    {
        _database = database;
        _directory = directory;
        _hold = hold;
        Name = database.Name;
        Mark = mark;
        Notice = notice;
    }

    public string Name { get; }

    public HighWaterMark Mark { get; }

    public ISnapshotTable OpenSnapshotTable(ExtendedActorSystem system) =>
        new PostgresSnapshotTable(new SqlSnapshotTable(system, this), _snapshotCommits);

    public DbConnection OpenSnapshots() => _snapshotCommits.Watch(_database.OpenJournal());

    public string? Notice { get; }

    public bool HasFormerJournal { get; private init; }

    public IJournalTable OpenTable(ExtendedActorSystem system) =>
        new PostgresJournalTable(new SqlJournalTable(system, () => _journalCommits.Watch(_database.OpenJournal()), Fence), _journalCommits);

    public JournalHold Hold => _hold.State;

    public WriteFence Fence => _hold.Fence;

    /// <summary>Locks the data directory and the database, and checks the database. An empty one becomes this voter's.</summary>
    /// <exception cref="JournalException">
    /// The database cannot be used. Nothing stays open or locked, and a damaged database is unchanged.
    /// </exception>
    /// <exception cref="ConsensusConfigurationException">The connection string is invalid, or Npgsql is missing.</exception>
    public static PostgresStore Open(JournalSettings settings)
    {
        var database = PostgresDatabase.Parse(settings.ConnectionString);
        var directory = JournalDirectory.Acquire(settings.DataDirectory);
        HighWaterMark? mark = null;
        PostgresHold? hold = null;
        try
        {
            mark = directory.OpenMark(database.Name);
            hold = PostgresHold.Acquire(database);
            var risk = PostgresChecks.RequireDurable(hold.Connection, database.Name, settings.AssumeDurable);
            var switched = Claim(hold.Connection, database.Name, settings.Voter, mark);
            var hasFormer = PostgresIncarnations.HasFormer(hold.Connection);
            var waited = hold.TakeOver(settings.Voter);
            var notice = string.Join(' ', new[] { risk, switched, waited }.OfType<string>()) is { Length: > 0 } text ? text : null;
            return new PostgresStore(database, directory, mark, hold, notice) { HasFormerJournal = hasFormer };
        }
        catch (Exception e)
        {
            hold?.Dispose();
            mark?.Dispose();
            directory.Dispose();
            if (PostgresFailures.IsServerFailure(e))
                throw PostgresFailures.Explain(database.Name, e);
            throw;
        }
    }

    public string? PutSnapshotsAside() => null;

    public bool IsDamage(Exception failure) => PostgresFailures.IsDamage(failure);

    public void Dispose()
    {
        _hold.Dispose();
        Mark.Dispose();
        _directory.Dispose();
    }

    // One transaction, so that a refused start leaves the database to its owner.
    private static string? Claim(DbConnection connection, string database, string voter, HighWaterMark mark)
    {
        using var transaction = connection.BeginTransaction();
        var notice = PostgresIncarnations.Switch(connection, database, voter);
        PostgresSchema.RequireOurs(connection, database, voter);
        PostgresSchema.RequireRows(connection, database, mark);
        transaction.Commit();
        return notice;
    }
}
