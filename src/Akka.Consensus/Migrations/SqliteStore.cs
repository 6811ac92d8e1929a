using Akka.Consensus.Files;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.Sqlite;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Migrations;

/// <summary>The store <c>sqlite</c>: the database <c>journal.db</c> in the data directory.</summary>
/// <remarks>A read-only connection leaves the write-ahead log as it is, which is the best evidence if the journal is damaged.</remarks>
internal sealed class SqliteStore(string directory) : SqlStore(Path.Combine(directory, FileName), Connect(directory))
{
    public const string FileName = "journal.db";

    private const string RetiredName = "journal.former.db";

    // The database comes first, because it must never be found without the end of its journal.
    private static readonly string[] Suffixes = ["", "-wal", "-shm"];

    public static bool ExistsIn(string directory) => Path.Exists(Path.Combine(directory, FileName));

    public static bool IsRetiredIn(string directory) => File.Exists(Path.Combine(directory, RetiredName));

    /// <summary>Renames those files that still have their names. A former release takes even a lone log for a second journal.</summary>
    public static void MoveAside(string directory)
    {
        var (database, retired) = (Path.Combine(directory, FileName), Path.Combine(directory, RetiredName));
        foreach (var suffix in Suffixes.Where(suffix => File.Exists(database + suffix)))
            DiskSync.Move(database + suffix, retired + suffix);
    }

    public override FormerContent Claim(bool hadRows)
    {
        if (Suffixes.Select(suffix => Name + suffix).FirstOrDefault(OwnFile.IsLink) is { } link)
            throw JournalFailures.Link(link);

        // SQLite would take it for a new database, and delete the log.
        if (new FileInfo(Name).Length == 0 && new FileInfo($"{Name}-wal") is { Exists: true, Length: > 0 })
            throw JournalFailures.Damaged(Name, "it is empty, but its write-ahead log is not");
        try
        {
            Connection.Open();
            if (Value("PRAGMA integrity_check(1)") is var found and not "ok")
                throw JournalFailures.Damaged(Name, $"integrity_check says {found}".ReplaceLineEndings(" "));
        }
        catch (SqliteException failure)
        {
            throw SqliteFailures.Explain(Name, failure);
        }

        return new FormerContent(HasJournal: true, HasGroup: false);
    }

    public override void Retire()
    {
        Connection.Close();
        MoveAside(directory);
    }

    protected override bool Exists(string table) => Value("SELECT name FROM sqlite_master WHERE name = @p0", table) is not null;

    private static SqliteConnection Connect(string directory) => new(new SqliteConnectionStringBuilder
    {
        DataSource = Path.Combine(directory, FileName),
        Mode = SqliteOpenMode.ReadOnly,
        Pooling = false,
    }.ToString());
}
