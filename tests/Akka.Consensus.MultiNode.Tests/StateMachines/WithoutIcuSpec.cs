using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.StateMachines;

/// <summary>A voter moves to a host without ICU.</summary>
[Trait("Tier", "gate")]
public sealed class WithoutIcuSpec
{
    // Without the last variable, .NET would at least say that it does not know the culture.
    private readonly string[] _environment = ["", "", "DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY=0"];

    [Fact]
    public async Task The_voter_should_name_the_culture_and_have_the_right_state_after_its_return()
    {
        await using var cluster = await StartAsync("de_DE");
        await cluster.UntilLevelIsRaisedAsync();
        Assert.Equal(150, await PayAsync(cluster, "1,50"));

        await MoveAsync(cluster, hasIcu: false);

        // Otherwise the short timeout could end during the node's start, with an unknown outcome for a command that was never stored.
        await cluster.GrantAsync("the node is back");
        var refusal = await Record.ExceptionAsync(() => PayAsync(cluster, "1,50", TimeSpan.FromSeconds(5)));
        await cluster.UntilLoggedAsync("node-1", "It has used what is missing");
        await cluster.GrantAsync("a snapshot follows");
        await UntilAsync(async () => await cluster.RunAsync("health") is { ExitCode: ExitCodes.Failure } health
            && $"{health}".Contains("lacks the culture de-DE. Install ICU", StringComparison.Ordinal));

        await MoveAsync(cluster, hasIcu: true);

        // If the node had to replay the first command, it has refused the second. Otherwise it has kept it, and withheld the answer.
        Assert.NotNull(refusal);
        Assert.Equal(refusal is OutcomeUnknownException ? 450 : 300, await PayAsync(cluster, "1,50"));
        await UntilAsync(async () => (await cluster.RunAsync("health")).ExitCode == 0);
    }

    [Fact]
    public async Task The_voter_should_only_warn_if_its_state_machine_uses_nothing_that_is_missing()
    {
        await using var cluster = await StartAsync("en_US");
        await cluster.UntilLevelIsRaisedAsync();
        await PayAsync(cluster, "1.50");

        await MoveAsync(cluster, hasIcu: false);

        Assert.Equal(300, await PayAsync(cluster, "1.50"));
        await cluster.UntilLoggedAsync("node-1", "lacks the culture en-US");
        await UntilAsync(async () => (await cluster.RunAsync("health")).ExitCode == 0);
        await UntilAsync(async () => (await cluster.RunAsync("status")).ExitCode == 0);
    }

    private static async Task<long> PayAsync(RealCluster cluster, string amount, TimeSpan? timeout = null)
    {
        await using var client = ClusterConnection.Open(cluster.Access);
        return await ReplicatedStateMachines.Get(client.System).Get<string, long>("till").ApplyAsync(amount, timeout ?? Patience);
    }

    private Task<RealCluster> StartAsync(string culture)
    {
        _environment[1] = $"LC_ALL={culture}.UTF-8";
        SetIcu(true);
        return RealCluster.StartNodesAsync(
            (_, _) => $"akka.consensus {{ snapshot-interval = 2, state-machines.till = \"{typeof(Till).AssemblyQualifiedName}\" }}",
            _environment, nodes: 1, program: Path.ChangeExtension(typeof(Till).Assembly.Location, null));
    }

    private async Task MoveAsync(RealCluster cluster, bool hasIcu)
    {
        await cluster.StopAsync("node-1");
        SetIcu(hasIcu);
        cluster.Restart("node-1");
    }

    private void SetIcu(bool hasIcu) => _environment[0] = $"DOTNET_SYSTEM_GLOBALIZATION_INVARIANT={(hasIcu ? 0 : 1)}";
}
