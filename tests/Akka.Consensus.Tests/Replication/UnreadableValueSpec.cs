using System.Text;
using System.Text.Json;
using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>A typed map meets a value that its serializer cannot read.</summary>
public sealed class UnreadableValueSpec
{
    private static readonly SimulationOptions Options = new() { Hocon = "akka.consensus.maps.services.strategy = paxos" };

    [Theory]
    [InlineData("10.0.0.9:8080")]
    [InlineData("")]
    [InlineData("{}")]
    public void Each_read_should_name_the_map_and_the_key(string value) => ConsensusSimulation.Run(Options, async sim =>
    {
        var raw = sim.Process("p").Map("services");
        var version = await raw.PutAsync("host\n9", Encoding.UTF8.GetBytes(value));
        var map = new TypedMap<string>(raw);
        Func<Task>[] reads =
        [
            () => map.GetAsync("host\n9"), () => map.ListAsync(),
            () => FirstAsync(map.WatchAsync("host\n9", after: 0)), () => FirstAsync(map.WatchPrefixAsync("", after: 0)),
        ];

        foreach (var read in reads)
        {
            var failure = await Assert.ThrowsAsync<JsonException>(read);
            Assert.Contains($"'host\uFFFD9' in the map 'services', version {version}", failure.Message, StringComparison.Ordinal);
            Assert.Equal(("$", "host\n9", version), (failure.Path, failure.Data["Key"], failure.Data["Version"]));
        }
    });

    [Fact]
    public void The_exception_of_another_serializer_should_keep_its_type_and_its_properties() =>
        ConsensusSimulation.Run(Options, async sim =>
        {
            var raw = sim.Process("p").Map("services");
            await raw.PutAsync("key", default);
            var detailed = new ArgumentException("It is empty.", nameof(sim));

            var plain = await Assert.ThrowsAsync<FormatException>(() => Read(new FormatException("It is empty.")));
            Assert.Same(detailed, await Assert.ThrowsAsync<ArgumentException>(() => Read(detailed)));

            Assert.Matches("'key' in the map 'services'.*It is empty", plain.Message);
            Assert.Equal(("services", "key"), (detailed.Data["Map"], detailed.Data["Key"]));

            Task Read(Exception failure) => new TypedMap<string>(raw, new Throwing(failure)).GetAsync("key");
        });

    [Fact]
    public void A_mirror_should_report_a_key_and_keep_its_last_readable_value() => ConsensusSimulation.Run(Options, async sim =>
    {
        var (raw, reported, shown) = (sim.Process("writer").Map("services"), new List<string>(), "");
        await raw.PutAsync("listed", "x"u8.ToArray());
        await raw.PutAsync("watched", "1"u8.ToArray());
        sim.Process("mirror").Run(async process =>
        {
            var map = new TypedMap<int>(process.Map("services")) { OnUnreadableValue = (key, _) => reported.Add(key) };
            await foreach (var all in map.MirrorAsync(""))
                shown = string.Join(' ', all);
        });
        await sim.UntilAsync("the readable key is shown", () => shown == "[watched, 1]");

        await raw.TransactAsync([], [new KeyValue("watched", "x"u8.ToArray()), new KeyValue("other", "2"u8.ToArray())]);
        await sim.UntilAsync("the former value stays", () => shown == "[other, 2] [watched, 1]");
        await raw.PutAsync("listed", "3"u8.ToArray());
        await sim.UntilAsync("the corrected value is shown", () => shown == "[listed, 3] [other, 2] [watched, 1]");

        Assert.Equal(["listed", "watched"], reported);
    });

    [Fact]
    public void A_mirror_that_lists_again_should_keep_the_last_readable_value() => ConsensusSimulation.Run(Options, async sim =>
    {
        var (raw, reported) = (sim.Process("writer").Map("services"), new List<string>());
        await raw.TransactAsync([], [new KeyValue("flag/a", "1"u8.ToArray()), new KeyValue("flag/b", "2"u8.ToArray())]);
        var map = new TypedMap<int>(raw) { OnUnreadableValue = (key, _) => reported.Add(key) };
        await using var mirror = map.MirrorAsync("flag/").GetAsyncEnumerator();
        await mirror.MoveNextAsync();

        // The mirror is not read meanwhile, and the map forgets these changes.
        for (var i = 0; i < 300; i++)
        {
            await raw.PutAsync("flag/large", Encoding.UTF8.GetBytes("3".PadRight(16_000)));
            if (i == 20)
                await raw.TransactWithRemovalsAsync([], [new KeyValue("flag/a", "on"u8.ToArray())], ["flag/b"]);
        }

        while (reported.Count == 0)
            await mirror.MoveNextAsync();
        Assert.Equal(("[flag/a, 1] [flag/large, 3]", "flag/a"), (string.Join(' ', mirror.Current), Assert.Single(reported)));
    });

    [Fact]
    public async Task A_mirror_should_log_a_key_by_default_and_limit_its_warnings()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = paxos", voters: 1, config: "akka.loglevel = WARNING");
        var lines = new RecordedLog(cluster.System(0)).Warnings;
        await cluster[0].TransactAsync([], [.. Enumerable.Range(0, 50).Select(i => new KeyValue($"host-{i}", default))], Patience);

        Assert.Empty(await FirstAsync(new TypedMap<string>(cluster[0]).MirrorAsync("")));
        Assert.Empty(await FirstAsync(new TypedMap<string>(cluster[0]).MirrorAsync("")));

        Assert.Single(lines, line => line.Contains("'accounts' ignores the value of the key 'host-0'", StringComparison.Ordinal));
        Assert.InRange(lines.Count(line => line.Contains("ignores the value", StringComparison.Ordinal)), 2, 25);
    }

    private static async Task<T> FirstAsync<T>(IAsyncEnumerable<T> reports)
    {
        await using var all = reports.GetAsyncEnumerator();
        Assert.True(await all.MoveNextAsync());
        return all.Current;
    }

    private sealed class Throwing(Exception failure) : IStateMachineSerializer
    {
        public ReadOnlyMemory<byte> Write<T>(T value) => throw failure;

        public T Read<T>(ReadOnlyMemory<byte> bytes) => throw failure;
    }
}
