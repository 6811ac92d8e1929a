using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.StateMachines;

/// <summary>A voter moves to a host without ICU, and back.</summary>
[Trait("Tier", "gate")]
public sealed class WithoutIcuSpec
{
    [Fact]
    public async Task The_voter_should_name_the_culture_and_have_the_right_state_after_its_return()
    {
        // Without the last variable, .NET would at least say that it does not know the culture.
        string[] environment = ["", "LC_ALL=de_DE.UTF-8", "DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY=0"];
        SetIcu(true);
        await using var cluster = await RealCluster.StartNodesAsync(
            (_, _) => $"akka.consensus {{ snapshot-interval = 2, state-machines.till = \"{typeof(Till).AssemblyQualifiedName}\" }}",
            environment, nodes: 1, program: Path.ChangeExtension(typeof(Till).Assembly.Location, null));
        await cluster.UntilLevelIsRaisedAsync();
        Assert.Equal(150, await PayAsync());

        await MoveAsync(hasIcu: false);
        await PayAsync();
        await cluster.UntilLoggedAsync("node-1", "The state machine has used what is missing");
        await cluster.GrantAsync("a snapshot follows");
        await UntilAsync(async () => await cluster.RunAsync("health") is { ExitCode: ExitCodes.Failure } health
            && $"{health}".Contains("lacks the culture de-DE. Install ICU", StringComparison.Ordinal));

        await MoveAsync(hasIcu: true);
        Assert.Equal(450, await PayAsync());
        await UntilAsync(async () => (await cluster.RunAsync("health")).ExitCode == 0);

        void SetIcu(bool hasIcu) => environment[0] = $"DOTNET_SYSTEM_GLOBALIZATION_INVARIANT={(hasIcu ? 0 : 1)}";

        async Task MoveAsync(bool hasIcu)
        {
            await cluster.StopAsync("node-1");
            SetIcu(hasIcu);
            cluster.Restart("node-1");
        }

        async Task<long> PayAsync()
        {
            await using var client = ClusterConnection.Open(cluster.Access);
            return await ReplicatedStateMachines.Get(client.System).Get<string, long>("till").ApplyAsync("1,50", Patience);
        }
    }
}
