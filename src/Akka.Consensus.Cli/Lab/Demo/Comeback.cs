using System.Diagnostics;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>Waits for a restarted node. If a demo killed the next one earlier, it would take the quorum away itself.</summary>
internal static class Comeback
{
    /// <summary>A node usually needs two or three seconds.</summary>
    public const int PatienceSeconds = 60;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    /// <summary>Waits until the node is a healthy voter, and a cluster member through which clients can connect.</summary>
    /// <param name="process">The node's new process.</param>
    /// <param name="locks">Asks for the status.</param>
    /// <param name="first">Waits for what must have happened before.</param>
    /// <param name="say">Shows the progress of a long wait.</param>
    /// <param name="stop">Ends the wait.</param>
    /// <exception cref="CliException">The process has exited, or is not back within <see cref="PatienceSeconds"/>.</exception>
    public static async Task WaitAsync(NodeProcess process, IReplicatedLocks locks, Func<CancellationToken, Task> first, Action<string> say,
        CancellationToken stop)
    {
        var (node, waited) = (process.Node, Stopwatch.StartNew());
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var back = UntilVotingAsync(node, locks, first, over.Token);
        try
        {
            while (await Task.WhenAny(back, process.Ended, Task.Delay(ProgressInterval, over.Token)) != back)
            {
                stop.ThrowIfCancellationRequested();
                if (process.Ended.IsCompleted)
                    throw new CliException($"The restarted {node.Id} exited with code {await process.Ended}. See {node.LogFile}.");
                if (waited.Elapsed.TotalSeconds >= PatienceSeconds)
                    throw new CliException($"The restarted {node.Id} does not vote after {PatienceSeconds} s. See {node.LogFile}.");
                say($"waiting for {node.Id} to vote again, {(int)waited.Elapsed.TotalSeconds} s of at most {PatienceSeconds} s");
            }

            await back;
            say($"{node.Id} is back");
        }
        finally
        {
            await over.CancelAsync();
            await back.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task UntilVotingAsync(LocalNode node, IReplicatedLocks locks, Func<CancellationToken, Task> first,
        CancellationToken stop)
    {
        await first(stop);
        while (!(await Leaders.WaitAsync(locks, stop)).Members.Any(IsBack))
            await Task.Delay(Pause, stop);

        bool IsBack(MemberStatus voter) =>
            voter.Id == node.Id && voter is { Health: MemberHealth.Healthy, Reachable: true, IsMember: true };
    }
}
