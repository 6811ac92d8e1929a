using Akka.Actor;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>How the roles of a node share its writes.</summary>
public sealed class JournalWriterSpec : IDisposable
{
    private const int Share = JournalWriter.MaxRowsOfRole;

    private readonly Table _table = new();
    private readonly JournalWriter _writer;

    public JournalWriterSpec() => _writer = new JournalWriter(_table);

    [Fact(DisplayName = "A row of the log should be in the next write, and a read should still follow all earlier rows")]
    public async Task The_log_should_not_wait_for_a_backlog_of_transactions()
    {
        _table.OnWrite = number =>
        {
            if (number == 1)
                Add("acceptor", rows: 1);
        };

        Add("coordinator", rows: 10 * Share);

        Assert.Equal(10 * Share, await ReadHighestAsync("coordinator"));
        Assert.Equal(Share, _table.Writes[0].Count);
        Assert.Equal(Share + 1, _table.Writes[1].Count);
        Assert.Contains(_table.Writes[1], row => row.PersistenceId == "acceptor");
    }

    [Fact(DisplayName = "The remaining rows of a role should not follow a failed write, because they would leave a gap")]
    public async Task A_failed_write_should_end_its_request()
    {
        _table.OnWrite = number =>
        {
            if (number == 2)
                throw new IOException("The disk is full.");
        };

        Add("coordinator", rows: 3 * Share);

        Assert.Equal(Share, await ReadHighestAsync("coordinator"));
    }

    public void Dispose() => _table.Thread.Close();

    private Task<long> ReadHighestAsync(string role) => _table.Thread.RunAsync(() => _table.Highest(role)).WaitAsync(Patience);

    private void Add(string role, int rows)
    {
        var writes = Enumerable.Range(1, rows).Select(number => new AtomicWrite(new Persistent(new StoredRow([]), number, role)));
        _writer.Add(new WriteMessages([.. writes], ActorRefs.Nobody, actorInstanceId: 1), ActorRefs.Nobody);
    }

    private sealed class Table : IJournalTable
    {
        private int _attempts;

        public StoreThread Thread { get; } = new(IJournalTable.ThreadName);

        public List<IReadOnlyList<IPersistentRepresentation>> Writes { get; } = [];

        public Action<int>? OnWrite { get; set; }

        public void Write(IReadOnlyList<IPersistentRepresentation> rows)
        {
            OnWrite?.Invoke(++_attempts);
            Writes.Add(rows);
        }

        public long Highest(string persistenceId) =>
            Writes.SelectMany(rows => rows).Last(row => row.PersistenceId == persistenceId).SequenceNr;

        public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max) => throw new NotSupportedException();

        public void Delete(string persistenceId, long upTo) => throw new NotSupportedException();
    }
}
