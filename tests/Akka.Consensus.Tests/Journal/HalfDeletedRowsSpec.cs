using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter that was stopped while it deleted old journal rows. The rows before a checkpoint are deleted 256 at a time.</summary>
public sealed class HalfDeletedRowsSpec : TestBed
{
    private const string Acceptor = "default-acceptor";

    [Fact(DisplayName = "A voter that was stopped between two deletion batches should keep voting and delete the rest")]
    public async Task A_voter_that_was_stopped_between_two_steps_should_vote_on()
    {
        var last = await DeleteFirstBatchAsync(hasCheckpoint: true);

        await using var voter = new SoleVoter(Folder);
        await voter.LockOnceAsync();

        Assert.False(voter.Consensus.Failed.IsCompleted);
        var table = JournalExtension.Get(voter.System).Journal;
        await UntilAsync(() => table.Thread.RunAsync(() => table.Read(Acceptor, from: 1, to: last - 1, max: 1) is []));
    }

    [Fact(DisplayName = "Missing rows that no checkpoint replaces should be detected and stop the node permanently")]
    public async Task Rows_that_no_later_one_replaces_should_be_missed()
    {
        await DeleteFirstBatchAsync(hasCheckpoint: false);

        await using var voter = new SoleVoter(Folder);
        var reason = await voter.FailedAsync();

        Assert.Contains($"row 257 of '{Acceptor}' is where row 1 should be", reason, StringComparison.Ordinal);
        Assert.Contains("Do not delete", reason, StringComparison.Ordinal);
    }

    /// <summary>Simulates an acceptor that makes many promises, writes a checkpoint, and starts to delete old rows.</summary>
    /// <returns>The number of the last row.</returns>
    private async Task<long> DeleteFirstBatchAsync(bool hasCheckpoint)
    {
        SerializerWithStringManifest serializer;
        await using (var first = new SoleVoter(Folder))
        {
            await first.LockOnceAsync();
            serializer = (SerializerWithStringManifest)first.System.Serialization.FindSerializerForType(typeof(IEvent));
        }

        using var log = JournalLog.Open(Folder);
        var journal = new RoleJournal(Acceptor, new RowsOf(log), serializer, NoLogger.Instance);
        var memory = new AcceptorState(new NodeId("node-1"), Quorum.Majority([new NodeId("node-1")]), incarnation: 0);
        var last = 0L;
        foreach (var row in log.Rows.Read(Acceptor, from: 0))
            memory.Recover(journal.Read(new StoredRow(row.Row!), ++last)!);
        journal.Complete(last);

        var effects = new Effects();
        for (var i = 1; i <= 400; i++)
            memory.Promise(memory.Promised with { Round = memory.Promised.Round + 1 }, effects);
        if (hasCheckpoint)
            memory.TrimUpTo(memory.Log.Start, effects);
        log.Rows.Append([.. effects.Items.Select(effect => new LogRecord(Acceptor, ++last, journal.Add(effect.Event!).Bytes))]);
        log.Rows.Delete(Acceptor, upTo: 256);
        return last;
    }
}
