using Akka.Actor;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An application that has chosen no snapshot store, so that its former classes had Akka's local files.</summary>
public sealed class DefaultSnapshotStoreSpec : TestBed
{
    private const string Local = "akka.persistence.snapshot-store.local";

    private TransactionNode _node = null!;

    public override Task InitializeAsync()
    {
        var folder = Quoted(Path.Combine(Folder, "snapshots"));
        _node = new() { Hocon = $$"""akka.persistence.snapshot-store { plugin = "{{Local}}", local.dir = {{folder}} }""" };
        return _node.InitializeAsync();
    }

    [Fact]
    public async Task An_entity_without_events_should_start_unless_those_files_may_have_its_snapshot()
    {
        var plugins = Persistence.Persistence.Instance.Apply(_node.System);
        foreach (var id in new[] { "emptied", "saved" })
        {
            await _node.System.ActorOf(Props.Create<JournalWriterActor>(id)).Ask<string>(new PayIn("", 40), Patience);
            await plugins.JournalFor("")
                .Ask<DeleteMessagesSuccess>(sender => new DeleteMessagesTo(id, 1, sender), Patience, CancellationToken.None);
        }

        var emptied = _node.System.ActorOf(Props.Create<ConvertedCounter>("emptied"));
        var next = emptied.Ask<long>("next", Patience);
        Assert.Same(next, await Task.WhenAny(next, emptied.WatchAsync()));
        Assert.Equal(1, await next);

        await plugins.SnapshotStoreFor(Local)
            .Ask<SaveSnapshotSuccess>(new SaveSnapshot(new SnapshotMetadata("saved", 1, DateTime.UtcNow), new PayIn("", 40)), Patience);
        await _node.System.ActorOf(Props.Create<ConvertedCounter>("saved")).WatchAsync().WaitAsync(Patience);
        Assert.Matches($"saved refuses to start.*SnapshotPluginId.*{Local}", Assert.Single(ParticipantProblems.Of(_node.System).Degrading));
        Assert.Equal(41, await _node.System.ActorOf(Props.Create<WithLocalStore>("saved")).Ask<long>("next", Patience));
    }

    public override async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await base.DisposeAsync();
    }

    private sealed class WithLocalStore : ConvertedCounter
    {
        public WithLocalStore(string id)
            : base(id) => SnapshotPluginId = Local;
    }
}
