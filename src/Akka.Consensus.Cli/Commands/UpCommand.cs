using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary><c>up</c>: runs a local cluster, one process per node, until interrupted.</summary>
internal static class UpCommand
{
    // How long to wait for a leader before a message. Long enough that a busy machine alone does not cause it.
    private static readonly Duration LeaderPatience = Duration.Seconds(15);

    public static Command Create()
    {
        var nodes = Numbers.Option(
            "--nodes", "The number of nodes. Missing nodes are added [default: as many as DIR has, or 3]", 0, 1, 9);
        nodes.DefaultValueFactory = null;
        var data = new Option<string>("--data")
        {
            Description = "The parent of the nodes' data directories.",
            HelpName = "DIR",
            DefaultValueFactory = _ => LocalCluster.UsualFolder,
        };
        var basePort = Numbers.Option(
            "--base-port", "The first node's port; the other nodes use the following ports.", LocalCluster.UsualBasePort, 1, 65000);
        var command = new Command("up", "Run a local cluster, one process per node, until interrupted.") { nodes, data, basePort };
        command.SetAction(parsed =>
        {
            int? wanted = parsed.GetValue(nodes) is > 0 and var given ? given : null;
            return RunAsync(LocalCluster.In(parsed.GetRequiredValue(data), wanted, parsed.GetValue(basePort)), grows: wanted is not null);
        });
        return command;
    }

    private static async Task<int> RunAsync(LocalCluster cluster, bool grows)
    {
        LocalClusterChecks.Require(cluster);
        cluster.Write();
        using var interruption = new Interruption();
        await using var processes = new NodeProcesses(cluster);
        try
        {
            Terminal.Out.Line($"up runs as process {Environment.ProcessId}, data in {cluster.Folder}");
            foreach (var process in processes.StartAll())
                Terminal.Out.Line($"{process.Node}, process {process.Pid}, log in {process.Node.LogFile}");

            var noneLeft = ReportEndsAsync(processes, interruption.Token);
            if (await WaitForLeaderAsync(cluster, grows, noneLeft, interruption.Token))
                Terminal.Out.Line($"ready: --contact {string.Join(" --contact ", cluster.Contacts)}");
            await noneLeft.WaitAsync(interruption.Token);
        }
        catch (OperationCanceledException) when (interruption.Token.IsCancellationRequested)
        {
            Terminal.Out.Line("stopping");
            return ExitCodes.Success;
        }

        throw new CliException(
            $"All nodes have exited. Their logs are in {cluster.Folder}. `akka-consensus up` on the same folder resumes the "
            + "cluster.");
    }

    /// <summary>Reports each node that ends, with the reason and what to do. Completes when none is left.</summary>
    private static Task ReportEndsAsync(NodeProcesses processes, CancellationToken stop) =>
        Task.WhenAll(processes.Running.Select(async process =>
        {
            var code = await process.Ended;
            if (!stop.IsCancellationRequested)
                Terminal.Out.Line($"{process.Node.Id} {WhyOf(process.Node, code)}. Restart it with: {process.Node.StartCommand}");
        }));

    private static string WhyOf(LocalNode node, int code) => code > ExitCodes.OfSignal(0) && !OperatingSystem.IsWindows()
        ? $"was terminated by signal {code - ExitCodes.OfSignal(0)}"
        : $"exited with code {code}: {node.LastLogLine().TrimEnd('.')}";

    /// <summary>
    /// Waits for a leader without a limit. On a busy machine, or with large journals, this can take long, and ending the nodes would not
    /// help.
    /// </summary>
    /// <returns>False if no node is left.</returns>
    private static async Task<bool> WaitForLeaderAsync(LocalCluster cluster, bool grows, Task noneLeft, CancellationToken stop)
    {
        await using var connection = ClusterConnection.Open(Access.To(cluster));
        var leads = Leaders.WaitAsync(connection.Locks, stop);
        var first = Task.WhenAny(leads, noneLeft);
        if (await Task.WhenAny(first, Task.Delay(LeaderPatience.Length, CancellationToken.None)) != first)
            Terminal.Out.Line($"No leader was elected within {LeaderPatience}. Still waiting. See the nodes' logs in {cluster.Folder}.");
        if (await first != leads)
            return false;
        var status = await leads;
        Terminal.Out.Line($"{status.Leader} leads");
        if (grows && cluster.Nodes.Any(node => node.Joins))
            await GrowAsync(cluster, connection.Members, stop);
        if (!await Leaders.WaitForMembersAsync(connection.Locks, stop))
            Terminal.Out.Line("Some nodes have not joined the cluster yet. See `akka-consensus cluster show`.");
        return true;
    }

    /// <summary>Adds the nodes that are not members yet. A failure does not stop the cluster: the old voters serve.</summary>
    private static async Task GrowAsync(LocalCluster cluster, IConsensusMembers members, CancellationToken stop)
    {
        const int Attempts = 6;
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            try
            {
                var group = await WaitForChangeAsync(members, stop);
                var missing = cluster.Nodes.Select(node => node.Id).Except(group.Members.Select(m => m.Id)).ToList();
                await MembersCommand.ChangeAsync(members, MemberChange.Add([.. missing.Except(group.Removed)]), stop);
                Terminal.Out.Lines(missing.Intersect(group.Removed).Select(id => $"{id} was removed from the group, and does not vote."));
                return;
            }
            catch (Exception failure) when (failure is OperationRefusedException or ConsensusUnavailableException)
            {
                // On a busy machine a new node may still be starting.
                Terminal.Out.Line($"Attempt {attempt} of {Attempts} to add the new nodes has failed. {Failures.Describe(failure)}");
            }
        }
    }

    private static async Task<GroupMembers> WaitForChangeAsync(IConsensusMembers members, CancellationToken stop)
    {
        await foreach (var group in members.WatchAsync(stop))
        {
            if (!group.IsChanging)
                return group;
        }

        throw new OperationCanceledException(stop);
    }
}
