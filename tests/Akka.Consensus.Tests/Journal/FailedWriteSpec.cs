using Akka.Actor;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A row written after a failed one would leave a gap, and the journal would be permanently rejected.</summary>
public sealed class FailedWriteSpec : IDisposable
{
    private readonly JournalFolder _folder = new();

    [Fact]
    public async Task The_first_answer_to_a_failed_write_should_be_the_one_that_stops_the_role()
    {
        await using var voter = new SoleVoter(_folder.Path);
        using var role = Inbox.Create(voter.System);
        var refused = new Persistent(new StoredRow([]), sequenceNr: 2, persistenceId: "without a first row");

        new JournalWriter(JournalExtension.Get(voter.System).Journal)
            .Add(new WriteMessages([new AtomicWrite(refused)], role.Receiver, actorInstanceId: 1), ActorRefs.Nobody);

        Assert.IsType<WriteMessageFailure>(await role.ReceiveAsync(Patience));
    }

    public void Dispose() => _folder.Dispose();
}
