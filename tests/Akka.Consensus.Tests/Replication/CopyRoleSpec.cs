using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Copies of which one node serves at a time, under many random fault schedules.</summary>
public abstract class CopyRoleSpec(int seeds)
{
    [Theory(DisplayName = "After any faults the copies should be equal, and each acknowledged write be present or listed as discarded")]
    [InlineData(false)]
    [InlineData(true)]
    public void Copies_should_be_equal_after_any_faults(bool hasBackups)
    {
        var (written, discarded) = (0, 0);
        for (var seed = 0; seed < seeds; seed++)
        {
            var network = new CopyNetwork(seed, hasBackups ? TimeSpan.FromSeconds(3) : null);
            for (var i = 0; i < 400; i++)
                network.Step(faults: 15);
            Stabilize(network, seed);

            var copy = network.Data[0];
            foreach (var data in network.Data)
                Assert.Equal(copy.Map.Values, data.Map.Values);
            foreach (var (key, version) in network.Acknowledged)
            {
                var isThere = copy.Contains(version);
                Assert.True(isThere || network.Data.SelectMany(d => d.Discarded.Keys).Any(d => d.Key == key && d.Version >= version),
                    $"seed {seed} lost {key} of version {version:x}");
                written++;
                discarded += isThere ? 0 : 1;
            }
        }

        // Otherwise the run had no faults, or only faults.
        Assert.InRange(discarded, seeds / 2, written - seeds / 2);
    }

    [Fact(DisplayName = "A node that has lost its disk should never serve an empty map")]
    public void A_wiped_node_should_never_serve()
    {
        for (var seed = 0; seed < seeds; seed++)
        {
            var network = new CopyNetwork(seed, backupInterval: null);
            Stabilize(network, seed);
            while (network.Acknowledged.Count == 0)
                network.Step(faults: 1);
            Stabilize(network, seed);
            var keys = network.Data[0].Map.Values.Keys;

            network.Wipe(seed % 3);
            Stabilize(network, seed);

            Assert.Equal(keys, network.Data[seed % 3].Map.Values.Keys);
        }
    }

    private static void Stabilize(CopyNetwork network, int seed)
    {
        for (var i = 0; !network.IsSettled; i++)
        {
            Assert.True(i < 20_000, $"seed {seed} does not settle: {network}");
            network.Step(faults: 0);
            if (i % 1000 == 999)
                network.Repair();
        }
    }

    public sealed class WithFewSeeds() : CopyRoleSpec(20);

    [Trait("Tier", "gate")]
    public sealed class WithManySeeds() : CopyRoleSpec(200);
}
