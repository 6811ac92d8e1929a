using Akka.Consensus.Journal.LogFile;
using BenchmarkDotNet.Attributes;

namespace Akka.Consensus.Benchmarks.Micro;

/// <summary>One durable row in the log file.</summary>
public class JournalWrites
{
    private DirectoryInfo _folder = null!;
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
        var path = Path.Combine(_folder.FullName, JournalLog.FileName);
        RowFile.Create(path, []);
        _file = RowFile.Open(path);
    }

    [GlobalCleanup]
    public void Close()
    {
        _file.Dispose();
        _folder.Delete(recursive: true);
    }

    [Benchmark]
    public void LogFile() => _file.Append([new LogRecord("acceptor", ++_number, _row)]);
}
