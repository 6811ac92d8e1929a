using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Helpers that run operator commands on a cluster and check their results.</summary>
internal static class Operating
{
    /// <summary>
    /// Node settings. A leader refuses a change while members seem unresponsive, and that must not depend on the load of the machine.
    /// </summary>
    public const string LongTimeouts = "akka.consensus.election-timeout = 2s";

    /// <summary>Runs a command that must succeed.</summary>
    /// <returns>Its standard output.</returns>
    public static async Task<string> DoAsync(this RealCluster cluster, string command)
    {
        var ended = await cluster.RunAsync(command.Split(' '));
        Assert.True(ended.ExitCode == 0, $"{command}: {ended}");
        return ended.Output.Trim();
    }

    /// <summary>Runs a command that must fail with a one-line error.</summary>
    public static async Task RefuseAsync(this RealCluster cluster, string command, string words, int exitCode = ExitCodes.Failure) =>
        AssertRefused(await cluster.RunAsync(command.Split(' ')), words, exitCode);

    public static void AssertRefused(Ended ended, string words, int exitCode = ExitCodes.Failure)
    {
        Assert.True(ended.ExitCode == exitCode, $"{ended}");
        Assert.Contains(words, Assert.Single(ended.Error.Trim().Split('\n')), StringComparison.Ordinal);
    }

    public static Task UntilMembersAsync(this RealCluster cluster, Func<GroupMembers, bool> areSo) =>
        UntilAsync(async () => areSo(await cluster.Members.ListAsync()));
}
