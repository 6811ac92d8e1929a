using Akka.Consensus.Journal;
using Akka.Consensus.Journal.Sqlite;
using BenchmarkDotNet.Attributes;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Benchmarks.Micro;

/// <summary>One durable row: in the journal's table, in a table of one B-tree, and in a preallocated file, which is the limit.</summary>
public class JournalWrites
{
    private const int FileRows = 1024;

    private static readonly string Insert = JournalWriter.Insert(WriteFence.None);

    private DirectoryInfo _folder = null!;
    private JournalFile _journal = null!;
    private DatabaseThread _database = null!;
    private SafeFileHandle _file = null!;
    private byte[] _row = [];
    private long _number;

    /// <summary>About one command, and about 128.</summary>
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
        _file = File.OpenHandle(Path.Combine(_folder.FullName, "log"), FileMode.CreateNew, FileAccess.Write);
        for (var i = 0; i < FileRows; i++)
            RandomAccess.Write(_file, _row, i * Bytes);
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
    public int JournalTable() => _database.Command(Insert, 0, "acceptor", ++_number, _row, "R1", 0, "").ExecuteNonQuery();

    [Benchmark]
    public int OneTree() => _database.Command("INSERT INTO tree VALUES ('acceptor', @p0, @p1)", ++_number, _row).ExecuteNonQuery();

    [Benchmark]
    public void PlainFile()
    {
        RandomAccess.Write(_file, _row, ++_number % FileRows * Bytes);
        RandomAccess.FlushToDisk(_file);
    }
}
