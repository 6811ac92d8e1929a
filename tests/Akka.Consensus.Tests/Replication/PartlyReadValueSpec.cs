using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>A typed map meets a value with a member that its type lacks.</summary>
public sealed class PartlyReadValueSpec
{
    private static readonly SimulationOptions Options = new() { Hocon = "akka.consensus.maps.tenants.strategy = paxos" };

    [Theory]
    [InlineData("get")]
    [InlineData("list")]
    [InlineData("mirror")]
    public void It_should_be_shown_but_not_written_back(string read) => ConsensusSimulation.Run(Options, async sim =>
    {
        var raw = sim.Process("p").Map("tenants");
        var version = await new TypedMap<LaterTenant>(raw).PutAsync("a", new(5, IsBlocked: true));
        var shown = read switch
        {
            "get" => (await new TypedMap<Tenant>(raw).GetAsync("a")).Value!,
            "list" => (await new TypedMap<Tenant>(raw).ListAsync()).Entries[0].Value,
            _ => await MirrorAsync(raw),
        };
        var (map, changed) = (new TypedMap<Tenant>(raw), shown with { Seats = shown.Seats + 1 });
        Func<Task>[] writes =
        [
            () => map.PutAsync("a", changed), () => map.CompareAndSetAsync("a", changed, version),
            () => map.PutEphemeralAsync("a", changed), () => map.TransactAsync([], [("b", changed), ("a", changed)]),
            () => map.TransactWithRemovalsAsync([], [("a", changed)], []),
            () => map.TransactWithRemovalsAsync([new("a", version)], [("b", changed)], ["a"]),
        ];

        foreach (var write in writes)
            Assert.Matches("key 'a' .* 'IsBlocked'", (await Assert.ThrowsAsync<InvalidOperationException>(write)).Message);
        await Assert.ThrowsAsync<ArgumentException>(() => map.PutAsync("b", shown));

        Assert.Equal(5, shown.Seats);
        Assert.Equal(new LaterTenant(5, IsBlocked: true), Assert.Single((await new TypedMap<LaterTenant>(raw).ListAsync()).Entries).Value);
    });

    [Fact]
    public void Writes_that_lose_nothing_should_succeed() => ConsensusSimulation.Run(Options, async sim =>
    {
        var raw = sim.Process("p").Map("tenants");
        var (map, later, retiring) = (new TypedMap<Tenant>(raw), new TypedMap<LaterTenant>(raw), new TypedMap<RetiringTenant>(raw));
        var blocked = new LaterTenant(1, IsBlocked: true);
        await later.TransactAsync([], [("unused", new(1)), ("cleared", blocked), ("removed", blocked), ("retired", blocked)]);
        await map.ListAsync();
        await retiring.ListAsync();

        await later.PutAsync("cleared", new(1));
        await map.RemoveAsync("removed");
        await map.TransactAsync([], [("unused", new(2)), ("cleared", new(2)), ("removed", new(2))]);
        await retiring.PutAsync("retired", new(2));

        Assert.Equal([2, 2, 2, 2], (await map.ListAsync()).Entries.Select(entry => entry.Value.Seats));
    });

    [Fact]
    public void A_value_that_a_person_has_typed_should_be_read() => ConsensusSimulation.Run(Options, async sim =>
    {
        var raw = sim.Process("p").Map("tenants");
        await raw.PutAsync("a", """{"seats":5,"isBlocked":true}"""u8.ToArray());

        Assert.Equal(new LaterTenant(5, IsBlocked: true), (await new TypedMap<LaterTenant>(raw).GetAsync("a")).Value);
    });

    private static async Task<Tenant> MirrorAsync(IReplicatedMap raw)
    {
        await using var reports = new TypedMap<Tenant>(raw).MirrorAsync("").GetAsyncEnumerator();
        await reports.MoveNextAsync();
        return reports.Current["a"];
    }

    private sealed record Tenant(int Seats);

    private sealed record LaterTenant(int Seats, bool IsBlocked = false);

    [RetiredMembers("IsBlocked")]
    private sealed record RetiringTenant(int Seats);
}
