using Akka.Consensus.Feeds;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Paxos;
using Akka.Consensus.TestKit;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>A mirror lists again if, after its first page, the history cannot bring that page up to date. In virtual time.</summary>
public sealed class InterruptedListSpec
{
    // Each key fills a page.
    private static readonly string[] Keys = ["k/a", "k/b", "k/c"];

    private string _map = "m";
    private int _epoch;

    [Fact]
    public void After_more_changes_than_the_history_holds() => ConsensusSimulation.Run(async sim =>
    {
        await FillAsync(sim, "m", Keys, 'o');

        await AssertAllAreNewAsync(sim, async () =>
        {
            await FillAsync(sim, "m", Keys, 'n');
            await FillAsync(sim, "m", Enumerable.Repeat("other", 270), 'x');
        });
    });

    [Fact]
    public void After_a_restore_that_gives_the_same_versions_again() => ConsensusSimulation.Run(async sim =>
    {
        await FillAsync(sim, "m", Keys, 'o');
        await FillAsync(sim, "restored", Keys, 'n');

        await AssertAllAreNewAsync(sim, () => Task.FromResult((_map, _epoch) = ("restored", 1)));
    });

    private static Task<long[]> FillAsync(ConsensusSimulation sim, string map, IEnumerable<string> keys, char letter) =>
        Task.WhenAll(keys.Select(key => sim.Process("writer").Map(map).PutAsync(key, Enumerable.Repeat((byte)letter, 16_000).ToArray())));

    private async Task AssertAllAreNewAsync(ConsensusSimulation sim, Func<Task> afterFirstPage)
    {
        var (session, pages) = (((ReplicatedLocks)sim.Process("mirror").Locks).Client, 0);
        var machines = new ReplicatedStateMachines(session, session.Settings.RequestTimeout, MapStateMachine.CompleteVersion);
        var watcher = new Watcher(AskAsync, new FeedClient(session.Runtime, TimeSpan.FromSeconds(1), () => _epoch, session.NextId));

        await using var reports = watcher.ListAndWatchAsync("k/", default).GetAsyncEnumerator();
        await reports.MoveNextAsync();

        Assert.Equal("nnn", string.Concat(reports.Current.Written.Select(entry => (char)entry.Value.Span[0])));

        async Task<MapAnswer> AskAsync(MapQuery query, Consistency consistency, long feed, bool mayWait, CancellationToken token)
        {
            var machine = StateMachineSetup.NameOfMap(_map);
            var answer = await machines.QueryAsync(machine, query.ToByteArray(), consistency, cancellationToken: token);
            if (query.Kind == MapQuery.Types.Kind.List && ++pages == 1)
                await afterFirstPage();
            return MapAnswer.Parser.ParseFrom(answer.Span);
        }
    }
}
