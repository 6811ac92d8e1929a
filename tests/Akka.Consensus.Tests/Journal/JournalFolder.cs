using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.Sqlite;
using Akka.Consensus.Serialization;
using Akka.Event;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A data directory whose journal is written and read without actors, in the same way as the plugin does it.</summary>
internal sealed class JournalFolder : IDisposable
{
    public const string Role = "some-role";

    public string Path { get; } = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    public string Journal => In("journal.db");

    public string WriteAheadLog => In("journal.db-wal");

    public string Mark => In(HighWaterMark.FileName);

    /// <summary>Returns the path of a file in this directory.</summary>
    public string In(string name) => System.IO.Path.Combine(Path, name);

    /// <summary>Runs one incarnation of a role: reads the existing rows and adds new ones.</summary>
    /// <param name="rows">The number of rows to add.</param>
    /// <param name="killed">Called while the files are still open.</param>
    /// <returns>The events that were read before any were added.</returns>
    public List<IEvent> Live(int rows, Action<RoleJournal>? killed = null)
    {
        using var file = JournalFile.Open(Path);
        var journal = new RoleJournal(Role, new RowsOf(file), RowsSerializer.Instance, NoLogger.Instance);
        using var connection = file.Connect();
        JournalPragmas.Apply(connection);
        var events = Read(connection, journal);
        for (var i = 1; i <= rows; i++)
        {
            var row = journal.Add(new Happened($"event {events.Count + i}"));
            Insert(connection, row, events.Count + i);
            row.OnDurable!();
        }

        killed?.Invoke(journal);
        return events;
    }

    /// <summary>Returns a copy of the directory as a process leaves it when it is killed with the journal open.</summary>
    public JournalFolder Killed(int rows)
    {
        var copy = new JournalFolder();
        Live(rows, _ => CopyTo(copy));
        return copy;
    }

    /// <summary>Copies the files.</summary>
    public void CopyTo(JournalFolder other)
    {
        File.WriteAllText(other.In("lock"), "\n"); // as left by a process that held the directory exclusively
        foreach (var file in new[] { Journal, WriteAheadLog, Mark }.Where(File.Exists))
            File.WriteAllBytes(other.In(System.IO.Path.GetFileName(file)), ReadOpenFile(file));
    }

    /// <summary>The contents of the files, by path.</summary>
    public Dictionary<string, byte[]> Content() =>
        new[] { Journal, WriteAheadLog, Mark }.Where(File.Exists).ToDictionary(f => f, File.ReadAllBytes);

    /// <summary>Runs a SQL statement on the database.</summary>
    public void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Journal};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);

    private static List<IEvent> Read(SqliteConnection connection, RoleJournal journal)
    {
        var events = new List<IEvent>();
        using var select = connection.CreateCommand();
        select.CommandText = "SELECT sequence_number, message FROM journal WHERE persistence_id = $id AND deleted = 0 ORDER BY "
            + "sequence_number";
        select.Parameters.AddWithValue("$id", Role);
        using (var reader = select.ExecuteReader())
        {
            while (reader.Read())
                events.Add(journal.Read(new StoredRow((byte[])reader.GetValue(1)), reader.GetInt64(0))!);
        }

        using var highest = connection.CreateCommand();
        highest.CommandText = "SELECT max(sequence_number) FROM journal WHERE persistence_id = $id";
        highest.Parameters.AddWithValue("$id", Role);
        journal.Complete(highest.ExecuteScalar() as long? ?? 0);
        return events;
    }

    private static void Insert(SqliteConnection connection, StoredRow row, long number)
    {
        using var insert = connection.CreateCommand();
        insert.CommandText = "INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, manifest, identifier) "
            + "VALUES (0, 0, $id, $number, $message, 'R1', 2711)";
        insert.Parameters.AddWithValue("$id", Role);
        insert.Parameters.AddWithValue("$number", number);
        insert.Parameters.AddWithValue("$message", row.Bytes);
        insert.ExecuteNonQuery();
    }
}
