using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Replication;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Disaster recovery: a backup is restored elsewhere, or one survivor starts a new group.</summary>
[Trait("Tier", "long")]
public sealed class DisasterSpec
{
    private const string Maps = "akka.consensus.maps.news.strategy = paxos";

    // Large enough for several snapshot chunks and several pages of registers.
    private static readonly Dictionary<string, byte[]> Values =
        Enumerable.Range(0, 20).ToDictionary(i => $"key-{i}", i => Enumerable.Repeat((byte)i, 10_000).ToArray());

    [Fact]
    public async Task A_restored_group_should_have_the_maps_and_registers_and_higher_tokens()
    {
        await using var old = await RealCluster.StartNodesAsync((_, _) => Maps);
        using var writer = ClientOf(old.ContactOf("node-1"));
        foreach (var (key, value) in Values)
        {
            await ReplicatedMaps.Get(writer).Get("news").PutAsync(key, value);
            await ConsensusRegister.Get(writer).DecideAsync(key, value);
        }

        await old.Locks.Get("held").AcquireAsync(Patience);
        await old.DoAsync("backup good");
        var later = await old.GrantAsync("later");
        await old.KillAllAsync();
        var port = FreePorts.Take(1);
        await File.WriteAllTextAsync(In("new.conf"), $"{new LocalCluster(".", 1, port).ConfigurationOf(new("", port, ""))}\n{Maps}");
        await File.WriteAllBytesAsync(In("cut"), (await File.ReadAllBytesAsync(In("good")))[..^1]);

        Assert.Contains("20 registers", await old.DoAsync("backup verify good"), StringComparison.Ordinal);
        Assert.Contains("\"registers\":20,", await old.DoAsync("backup verify good --json"), StringComparison.Ordinal);
        await old.RefuseAsync("backup verify cut", "checksum");
        await old.RefuseAsync("backup new.conf", "is not a backup", ExitCodes.Usage);
        await old.RefuseAsync("restore cut --id new --data new --config new.conf", "checksum");
        await old.RefuseAsync("restore good --id node-1 --data new --config new.conf", "new --id");
        Assert.StartsWith("""{"id":"new","epoch":1,""",
            await old.DoAsync("restore good --force --id new --data new --config new.conf --json"), StringComparison.Ordinal);
        await old.RefuseAsync("restore good --force --id new --data new --config new.conf", "contains a journal");

        await using var node = LoggedProcess.Start(Tool.Executable, "node", "--id", "new", "--join", "--data", In("new"),
            "--config", In("new.conf"));
        using var reader = ClientOf($"akka.tcp://consensus@127.0.0.1:{port}");
        Assert.True((await ReplicatedLocks.Get(reader).Get("held").AcquireAsync(Patience)).Token.Value > later);
        foreach (var (key, value) in Values)
        {
            Assert.Equal(value, (await ReplicatedMaps.Get(reader).Get("news").GetAsync(key)).Value.ToArray());
            Assert.Equal(value, (await ConsensusRegister.Get(reader).DecideAsync(key, new byte[1])).ToArray());
        }

        string In(string name) => Path.Combine(old.Folder, name);
    }

    [Fact]
    public async Task A_recovered_survivor_should_fence_the_old_holders_and_refuse_the_old_voters()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Operating.LongTimeouts, spares: 1);
        await cluster.KillAsync("node-3"); // so the survivor has voted for the register
        await cluster.DoAsync("decide colour red");
        Operating.AssertRefused(await RecoverAsync(cluster, ""), "already runs");
        await cluster.KillAsync("node-1");
        cluster.Restart("node-3");
        var unknownToSurvivor = await cluster.Locks.Get("resource").AcquireAsync(Patience);
        var guard = new FencingGuard();
        guard.Accept(unknownToSurvivor.Token);
        await cluster.KillAllAsync();

        Operating.AssertRefused(await RecoverAsync(cluster, "yes"), "nothing was changed");
        var recovered = await RecoverAsync(cluster, "the other voters are permanently lost", "--json");
        Assert.True(recovered.ExitCode == 0 && recovered.Error.Contains("are lost.", StringComparison.Ordinal), $"{recovered}");
        Assert.StartsWith("""{"id":"node-1","epoch":1,""", recovered.Output, StringComparison.Ordinal);
        cluster.Restart("node-1", "--join");
        await cluster.LeaveAloneAsync();
        guard.Accept(new FencingToken(await cluster.GrantAsync("resource")));

        Assert.False(guard.TryAccept(unknownToSurvivor.Token));
        await cluster.DoAsync($"members add {await cluster.StartSpareAsync()}");
        Assert.Equal("red", await cluster.DoAsync("decide colour blue"));
        Assert.Equal(ExitCodes.Failure, await cluster.Restart("node-2").EndAsync());
        await cluster.UntilLoggedAsync("node-1", "node-2 is refused");
        await cluster.UntilLoggedAsync("node-2", "node-2 was replaced");
        await cluster.EachVoterVotesAsync("node-2", "node-3");
    }

    private static Task<Ended> RecoverAsync(RealCluster cluster, string typed, string option = "") => Tool.EndAsync(Tool.Start("sh",
        ["-c", $"echo \"$1\" | \"$0\" recover --id node-1 --data node-1 {option}", Tool.Executable, typed], cluster.Folder));

    private static ActorSystem ClientOf(string node) => ActorSystem.Create(LocalCluster.SystemName, ConfigurationFactory.ParseString($$"""
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.consensus.client { request-timeout = 2m, session-ttl = 2m, contact-points = ["{{node}}"] }
        {{Maps}}
        """).WithFallback(HoconFiles.Client()));
}
