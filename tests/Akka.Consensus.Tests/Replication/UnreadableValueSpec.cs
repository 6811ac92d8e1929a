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
    public void A_running_mirror_should_keep_the_last_readable_value_and_a_new_one_should_throw() =>
        ConsensusSimulation.Run(Options, async sim =>
        {
            var (raw, reported) = (sim.Process("p").Map("services"), new List<string>());
            var map = new TypedMap<int>(raw) { OnUnreadableValue = (key, _) => reported.Add(key) };
            await map.TransactAsync([], [("a", 1), ("b", 2)]);
            await using var running = map.MirrorAsync("").GetAsyncEnumerator();
            await running.MoveNextAsync();

            await raw.PutAsync("a", "x"u8.ToArray());
            await running.MoveNextAsync();
            await using var later = map.MirrorAsync("").GetAsyncEnumerator();
            await later.MoveNextAsync();

            var all = later.Current;
            Assert.Equal(("[a, 1] [b, 2]", "a a"), (string.Join(' ', running.Current), string.Join(' ', reported)));
            Assert.Equal((2, true, "a b", 2), (all.Count, all.ContainsKey("a"), string.Join(' ', all.Keys), all["b"]));
            Func<object>[] reads = [() => all["a"], () => all.GetValueOrDefault("a"), () => all.Values.Sum(), () => all.ToList()];
            Assert.All(reads, read => Assert.Equal("a", Assert.Throws<JsonException>(read).Data["Key"]));
            await map.PutAsync("a", 3);
            await later.MoveNextAsync();
            Assert.Equal("[a, 3] [b, 2]", string.Join(' ', later.Current));
        });

    [Fact]
    public void A_former_value_should_not_show_half_of_a_transaction() => ConsensusSimulation.Run(Options, async sim =>
    {
        var raw = sim.Process("p").Map("services");
        await raw.PutAsync("a", "1"u8.ToArray());
        await using var mirror = new TypedMap<int>(raw) { OnUnreadableValue = (_, _) => { } }.MirrorAsync("").GetAsyncEnumerator();
        await mirror.MoveNextAsync();

        await raw.TransactAsync([], [new KeyValue("a", "x"u8.ToArray()), new KeyValue("b", "2"u8.ToArray())]);
        await mirror.MoveNextAsync();

        Assert.Equal(2, mirror.Current["b"]);
        Assert.Throws<JsonException>(() => mirror.Current["a"]);
    });

    [Fact]
    public void A_mirror_that_lists_again_should_keep_only_a_value_that_is_still_the_last_readable_one() =>
        ConsensusSimulation.Run(Options, async sim =>
        {
            var (raw, process) = (sim.Process("writer").Map("services"), sim.Process("mirror"));
            await new TypedMap<int>(raw).TransactAsync([], [("flag/a", 1), ("flag/b", 2)]);
            await using var mirror = new TypedMap<int>(process.Map("services")) { OnUnreadableValue = (_, _) => { } }
                .MirrorAsync("flag/").GetAsyncEnumerator();
            await mirror.MoveNextAsync();
            await raw.PutAsync("flag/a", "on"u8.ToArray());
            await mirror.MoveNextAsync();

            // The map forgets these changes. Other mirrors have seen the value 3.
            process.Pause();
            await raw.PutAsync("flag/b", "2"u8.ToArray());
            await raw.PutAsync("flag/b", "3"u8.ToArray());
            await raw.PutAsync("flag/b", "on"u8.ToArray());
            await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => raw.PutAsync("other", new byte[16_000])));
            process.Resume();
            await sim.AdvanceAsync(TimeSpan.FromSeconds(2));
            await mirror.MoveNextAsync();

            Assert.Equal(1, mirror.Current["flag/a"]);
            Assert.Throws<JsonException>(() => mirror.Current["flag/b"]);
        });

    [Fact]
    public void A_mirror_should_end_with_the_exception_of_its_callback() => ConsensusSimulation.Run(Options, async sim =>
    {
        var raw = sim.Process("p").Map("services");
        await raw.PutAsync("a", default);
        var map = new TypedMap<int>(raw) { OnUnreadableValue = (_, _) => throw new FormatException() };

        await Assert.ThrowsAsync<FormatException>(() => FirstAsync(map.MirrorAsync("")));
    });

    [Fact]
    public async Task A_mirror_should_log_a_key_by_default_and_limit_its_warnings()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = paxos", voters: 1, config: "akka.loglevel = WARNING");
        var lines = new RecordedLog(cluster.System(0)).Warnings;
        await cluster[0].TransactAsync([], [.. Enumerable.Range(0, 50).Select(i => new KeyValue($"host-{i}", default))], Patience);

        Assert.Equal(50, (await FirstAsync(new TypedMap<string>(cluster[0]).MirrorAsync(""))).Count);
        Assert.Equal(50, (await FirstAsync(new TypedMap<string>(cluster[0]).MirrorAsync(""))).Count);

        Assert.Single(lines, line => line.Contains("'accounts' cannot read the key 'host-0'", StringComparison.Ordinal));
        Assert.InRange(lines.Count(line => line.Contains("cannot read the key", StringComparison.Ordinal)), 2, 25);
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
