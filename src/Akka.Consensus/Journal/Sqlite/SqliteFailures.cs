using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Journal.Sqlite;

/// <summary>Explains SQLite's result codes to an operator of a voter.</summary>
internal static class SqliteFailures
{
    // SQLite's result codes: https://www.sqlite.org/rescode.html
    private const int Busy = 5;
    private const int Locked = 6;
    private const int ReadOnly = 8;
    private const int InputOutput = 10;
    private const int Corrupt = 11;
    private const int Full = 13;
    private const int CannotOpen = 14;
    private const int Mismatch = 20;
    private const int NotADatabase = 26;

    /// <summary>Whether SQLite reports a damaged file.</summary>
    public static bool IsDamagedFile(SqliteException failure) => failure.SqliteErrorCode is Corrupt or NotADatabase;

    /// <summary>Whether a failure means that the content of a file or a row is damaged.</summary>
    public static bool IsDamage(Exception failure) => failure is SqliteException { SqliteErrorCode: Corrupt or NotADatabase or Mismatch };

    /// <summary>The exception that SQLite throws for a damaged file, for a check that only returned the finding.</summary>
    public static SqliteException Damage() => new("the file is damaged", Corrupt);

    /// <summary>Explains an SQLite failure on a journal.</summary>
    /// <param name="file">The journal file.</param>
    /// <param name="failure">The exception of SQLite.</param>
    public static JournalException Explain(string file, SqliteException failure) => failure.SqliteErrorCode switch
    {
        Corrupt => JournalFailures.Damaged(file, failure.Message.TrimEnd('.'), failure),
        NotADatabase => JournalFailures.Damaged(file, "it is not a SQLite database", failure),
        Full => new($"The journal '{file}' cannot be written to: the disk is full. Free some space and start again.", failure),
        ReadOnly => new($"The journal '{file}' cannot be written to: it is read-only. Make it and its directory writable.", failure),
        CannotOpen => new($"The journal '{file}' cannot be opened. Check that it is a file and who owns it.", failure),
        Busy or Locked => new($"The journal '{file}' is locked by another program. Close that program and start again.", failure),
        InputOutput =>
            new($"The journal '{file}' cannot be read or written ({failure.Message}). Check the disk, and that it is not full.", failure),
        _ => new JournalException($"The journal '{file}' cannot be used ({failure.Message}).", failure),
    };
}
