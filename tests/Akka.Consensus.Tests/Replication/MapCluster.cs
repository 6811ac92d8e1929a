using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Wire;
using Akka.Remote.Transport;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Three voters with a map "accounts", and journals on disk.</summary>
public sealed class MapCluster : IAsyncDisposable
{
    /// <summary>The name of a copy's actor, under <c>/system</c>.</summary>
    public const string CopyName = "consensus-map-accounts";

    private readonly TestCluster _cluster;

    private MapCluster(TestCluster cluster) => _cluster = cluster;

    /// <summary>The map of a voter.</summary>
    public IReplicatedMap this[int node] => MapOf(System(node));

    /// <summary>The ActorSystem of a voter.</summary>
    public ActorSystem System(int node) => _cluster.Node(node);

    /// <summary>Starts a cluster.</summary>
    /// <param name="map">The settings of the map.</param>
    /// <param name="canBeCut">Whether nodes can be cut off.</param>
    /// <param name="voters">The number of voters, if they cannot be cut off.</param>
    /// <param name="further">Additional settings under <c>akka.consensus</c>.</param>
    /// <param name="config">Other configuration, if the nodes cannot be cut off.</param>
    public static async Task<MapCluster> StartAsync(string map, bool canBeCut = false, int voters = 3, string further = "",
        Config? config = null)
    {
        var settings = $"{TestCluster.QuickFailover}\n{SettingsOf(map)}\n{further}";
        var cluster = new MapCluster(canBeCut ? TestCluster.ThatCanBeCut(settings)
            : TestCluster.With(settings, voters: voters, further: config));
        for (var i = 0; i < voters; i++)
            _ = cluster[i];
        await cluster._cluster.InitializeAsync();
        return cluster;
    }

    /// <summary>The map of a process.</summary>
    public static IReplicatedMap MapOf(ActorSystem system) => ReplicatedMaps.Get(system).Get("accounts");

    /// <summary>The map of a new member of the cluster, which has no copy.</summary>
    public IReplicatedMap Member(string map) => MapOf(_cluster.Member($"akka.consensus {{ {SettingsOf(map)} }}"));

    /// <summary>Stops a node without notifying the others.</summary>
    /// <param name="node">The index of the node.</param>
    /// <param name="losesMaps">Whether its disk loses the journal of the maps.</param>
    public async Task StopAsync(int node, bool losesMaps = false)
    {
        await _cluster.StopAsync(node);
        if (!losesMaps)
            return;
        foreach (var file in Directory.GetFiles(_cluster.DataOf(node), "maps.db*"))
            File.Delete(file);
    }

    /// <summary>Whether a node's map journal is open. SQLite deletes the write-ahead log when the last connection closes.</summary>
    public bool IsJournalOpen(int node) => File.Exists(Path.Combine(_cluster.DataOf(node), "maps.db-wal"));

    /// <summary>Starts a node that was stopped.</summary>
    public void StartAgain(int node, string? map = null)
    {
        _cluster.StartAgain(node, map is null ? null : SettingsOf(map));
        _ = this[node];
    }

    /// <summary>The actor of a node's copy.</summary>
    public ActorSelection Copy(int node) => System(node).ActorSelection($"/system/{CopyName}");

    /// <summary>Reads a key at one copy, as soon as that copy has started.</summary>
    internal async Task<MapMessage> AskCopyAsync(int node, string key)
    {
        MapMessage answer = new();
        await UntilAsync(async () =>
        {
            answer = await Copy(node).Ask<MapMessage>(new MapMessage { Get = new GetRequest { Key = key } }, Patience);
            return answer.Refusal?.Reason != Refusal.Types.Reason.NotServing;
        });
        return answer;
    }

    /// <summary>Whether the first event has been deleted from a node's map journal.</summary>
    public bool IsTrimmed(int node) => Execute(node, "SELECT min(sequence_number) FROM journal WHERE deleted = 0") is > 1L;

    /// <summary>The number of events in a node's map journal.</summary>
    public long CountEvents(int node) => (long)Execute(node, "SELECT count(*) FROM journal WHERE deleted = 0")!;

    /// <summary>Runs a statement on the journal of a node's maps.</summary>
    public object? Execute(int node, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(_cluster.DataOf(node), "maps.db")};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    /// <summary>Blocks writes to a node's map journal until the result is disposed.</summary>
    public IDisposable HoldJournal(int node)
    {
        var connection = new SqliteConnection($"Data Source={Path.Combine(_cluster.DataOf(node), "maps.db")};Pooling=false");
        connection.Open();
        _ = connection.BeginTransaction(deferred: false);
        return connection;
    }

    /// <summary>Cuts a node off from the others.</summary>
    public Task CutAsync(int node) =>
        _cluster.SetThrottleAsync(System(node), ThrottleTransportAdapter.Direction.Both, Blackhole.Instance);

    /// <summary>Ends <see cref="CutAsync"/>.</summary>
    public Task HealAsync(int node) =>
        _cluster.SetThrottleAsync(System(node), ThrottleTransportAdapter.Direction.Both, Unthrottled.Instance);

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    /// <summary>For Paxos: waits until every copy has applied the log up to a causal token.</summary>
    public Task UntilAppliedAsync(CausalToken seen) => _cluster.UntilAppliedAsync(seen);

    /// <summary>For a single master: waits until every copy reports that it has a version.</summary>
    public static Task UntilShippedAsync(IReplicatedMap map, long version) =>
        UntilAsync(async () => (await map.ListCopiesAsync()).All(c => c.Position >= version));

    /// <summary>Waits until a node reads a value. The value may come from another copy if the node's own is slow or not ready.</summary>
    public static Task UntilReadAsync(IReplicatedMap map, string key, string value) => UntilAsync(async () =>
        (await map.GetAsync(key, Consistency.Eventual, timeout: Patience)).Text() == value);

    private static string SettingsOf(string map) => $"maps {{ accounts {{ {map} }} }}";
}

/// <summary>Helpers for string values.</summary>
internal static class Texts
{
    public static string Text(this MapValue value) => System.Text.Encoding.UTF8.GetString(value.Value.Span);

    public static Task<long> PutAsync(this IReplicatedMap map, string key, string value) =>
        map.PutAsync(key, Bytes(value), timeout: Patience);

    public static ReadOnlyMemory<byte> Bytes(string value) => System.Text.Encoding.UTF8.GetBytes(value);
}
