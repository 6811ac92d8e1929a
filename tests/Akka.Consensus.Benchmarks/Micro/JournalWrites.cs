using Akka.Consensus.Journal;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Journal.Sqlite;
using BenchmarkDotNet.Attributes;

namespace Akka.Consensus.Benchmarks.Micro;

/// <summary>One durable row: in the log file, in the table of the SQLite store, and in a table of one B-tree.</summary>
public class JournalWrites
{
    private static readonly string Insert = SqlJournalTable.Insert(WriteFence.None);

    private DirectoryInfo _folder = null!;
    private JournalFile _journal = null!;
    private DatabaseThread _database = null!;
    private RowFile _file = null!;
    private byte[] _row = [];
    private long _number;

    /// <summary>The size of about one command, and of about 128 commands.</summary>
    [Params(128, 8192)]
    public int Bytes { get; set; }

    [GlobalSetup]
    public void Open()
    {
        _row = new byte[Bytes];
        _folder = Directory.CreateTempSubdirectory("akka-consensus-journal-");
        _journal = JournalFile.Open(_folder.FullName);
        _database = new DatabaseThread("journal", _journal.Connect);
        _database.Command("CREATE TABLE tree (role, number, message, PRIMARY KEY (role, number)) WITHOUT ROWID").ExecuteNonQuery();
        var path = Path.Combine(_folder.FullName, JournalLog.FileName);
        RowFile.Create(path);
        _file = RowFile.Open(path);
    }

    [GlobalCleanup]
    public void Close()
    {
        _file.Dispose();
        _database.Close();
        _journal.Dispose();
        _folder.Delete(recursive: true);
    }

    [Benchmark(Baseline = true)]
    public int SqliteTable() => _database.Command(Insert, 0, "acceptor", ++_number, _row, "R1", 0, "").ExecuteNonQuery();

    [Benchmark]
    public int OneTree() => _database.Command("INSERT INTO tree VALUES ('acceptor', @p0, @p1)", ++_number, _row).ExecuteNonQuery();

    [Benchmark]
    public void LogFile() => _file.Append([new LogRecord("acceptor", ++_number, _row)]);
}
