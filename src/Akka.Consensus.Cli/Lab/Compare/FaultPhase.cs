using Akka.Consensus.Actors;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>
/// Cuts off the copy that serves, joins it again, and then loses its node for good, while clients at all copies read and write. Then does
/// what an operator would do, and looks at what is left.
/// </summary>
/// <param name="copies">The copies, whose network can be split.</param>
/// <param name="losesDisk">Whether the lost node comes back without its folder.</param>
/// <param name="found">Receives what is measured.</param>
/// <param name="say">Receives the progress.</param>
internal sealed class FaultPhase(CopySet copies, bool losesDisk, Action<Func<Measurement, Measurement>> found, Action<string> say)
{
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Split = TimeSpan.FromSeconds(2);

    // How long after the last backup the node is lost: half of the time between two.
    private static readonly TimeSpan BeforeLoss = CompareNodeCommand.BackupInterval / 2;

    // Between processes of one machine messages take no time, and even a dead process's last ones arrive. So a node that is lost loses its
    // network first, as one far away would.
    private static readonly TimeSpan WithoutNetwork = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Observed = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SettlePatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public async Task RunAsync(CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            await RunAsync(over, stop);
        }
        finally
        {
            await over.CancelAsync();
        }
    }

    /// <param name="over">Ends the clients.</param>
    /// <param name="stop">Ends all.</param>
    private async Task RunAsync(CancellationTokenSource over, CancellationToken stop)
    {
        var history = new HistoryClients(copies.Clients);
        var recording = history.RunAsync(over.Token);
        await Task.Delay(QuietTime, stop);
        await SplitAsync(stop);

        var lost = await copies.FindServingAsync(stop);
        IReadOnlyList<MapClient> left = [.. copies.Clients.Where(c => c != lost)];
        var (kept, timeline) = (new KeptWrites(lost), new FailoverTimeline(left));
        using var lossOver = CancellationTokenSource.CreateLinkedTokenSource(over.Token);
        var writing = kept.RunAsync(lossOver.Token);
        await copies.WaitForShipmentAsync(stop);
        using var probesOver = CancellationTokenSource.CreateLinkedTokenSource(over.Token);
        var probing = timeline.RunAsync(probesOver.Token);
        await Task.Delay(BeforeLoss, stop);
        copies.Cluster.Network.Isolate(lost.Node);
        var lostAt = Clock.Now;
        await Task.Delay(WithoutNetwork, stop);
        copies.Cluster.Kill(lost.Node);
        var killedAt = Clock.Now;
        copies.Cluster.Network.Abandon();
        await lossOver.CancelAsync();
        say($"{lost.Node.Id} lost its network, and was killed with SIGKILL");
        await Task.Delay(Observed, stop);
        await probesOver.CancelAsync();
        await Task.WhenAll(writing, probing);
        found(m => m with { Failover = timeline.Since(lostAt, Observed) });

        await PromoteAsync(left, stop);
        if (losesDisk)
        {
            await copies.Cluster.StartEmptyAsync(lost.Node, stop);
            say($"{lost.Node.Id} started again, without its folder");
            await WaitForAsync(() => lost.ReadAsync("mended", Patience, stop), stop);
        }

        await Task.Delay(QuietTime, stop);
        await over.CancelAsync();
        await recording;
        var isSettled = await ConvergeAsync(left, stop);
        var loss = await kept.CountAsync(left[0], killedAt, stop);
        var operations = history.History;
        var consistency = new ConsistencyFigures(ConsistencyCheck.Judge(operations), operations.Count,
            ConsistencyCheck.FindStaleness(operations), isSettled, loss?.Span ?? TimeSpan.Zero);
        found(m => m with { Loss = loss, Consistency = consistency });
    }

    private async Task SplitAsync(CancellationToken stop)
    {
        var serving = await copies.FindServingAsync(stop);
        copies.Cluster.Network.Isolate(serving.Node);
        say($"{serving.Node.Id} cut off from the other nodes");
        await Task.Delay(Split, stop);
        copies.Cluster.Network.Heal();
        say($"{serving.Node.Id} joined again");
        await Task.WhenAll(copies.Clients.Select(client => WaitForAsync(() => client.WriteAsync("mended", 1, Patience, stop), stop)));
    }

    /// <summary>Waits, for a limited time, until a call succeeds.</summary>
    private static async Task WaitForAsync(Func<Task<MapReply>> call, CancellationToken stop)
    {
        var begun = Clock.Now;
        while ((await call()).Outcome != MapOutcome.Done && Clock.Now - begun < SettlePatience)
            await Task.Delay(Pause, stop);
    }

    private async Task PromoteAsync(IReadOnlyList<MapClient> left, CancellationToken stop)
    {
        var begun = Clock.Now;
        while (Clock.Now - begun < SettlePatience)
        {
            var promoted = await left[0].CallAsync(new MapCall { Operation = MapOperation.Promote }, Patience, stop);
            if (promoted.Outcome == MapOutcome.Done)
                say($"{promoted.Text} promoted, as an operator would do");
            if (promoted.Outcome is MapOutcome.Done or MapOutcome.Unsupported)
                return;
            await Task.Delay(Pause, stop);
        }

        say("no copy could be promoted");
    }

    /// <summary>Whether all copies that answer give the same answers soon after the last write.</summary>
    private static async Task<bool> ConvergeAsync(IReadOnlyList<MapClient> left, CancellationToken stop)
    {
        var begun = Clock.Now;
        do
        {
            var answers = await Task.WhenAll(left.Select(async client =>
                await Task.WhenAll(HistoryClients.Keys.Select(key => client.ReadAsync(key, Patience, stop)))));
            var different = answers.SelectMany(a => a.Index()).Where(a => a.Item.Outcome == MapOutcome.Done)
                .Select(a => (a.Index, a.Item.Value)).Distinct().CountBy(v => v.Index).ToList();
            if (different.Count > 0 && different.All(key => key.Value == 1))
                return true;
            await Task.Delay(Pause, stop);
        }
        while (Clock.Now - begun < SettlePatience);
        return false;
    }
}
