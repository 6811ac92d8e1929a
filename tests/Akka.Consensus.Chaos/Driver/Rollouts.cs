namespace Akka.Consensus.Chaos.Driver;

/// <summary>What an orchestrator does to a deployment with seats. Each task completes when its last step has begun or ended.</summary>
internal sealed class Rollouts(Run run)
{
    // Six replicas under load share few cores, and a fault may overlap their start.
    private const double ProgressDeadline = 240;

    private Deployment Deployment => run.Deployment;

    /// <summary>Replaces the replicas one by one. Each stops when its successor is ready, without waiting for its exit.</summary>
    public async Task SurgeAsync()
    {
        var stops = new List<Task>();
        foreach (var former in Deployment.Members)
        {
            await AddAsync(1);
            stops.Add(RemoveAsync([former], Signal.Terminate));
        }

        await Task.WhenAll(stops);
    }

    public async Task BlueGreenAsync()
    {
        var blue = Deployment.Members;
        await AddAsync(blue.Count);
        await RemoveAsync(blue, Signal.Terminate);
    }

    /// <summary>Stops the oldest replicas together, so that those with the votes and the singletons go.</summary>
    public Task ShrinkAsync(int to, Signal signal = Signal.Terminate) => RemoveAsync([.. Deployment.Members.SkipLast(to)], signal);

    public void Grow(int to)
    {
        for (var count = Deployment.Members.Count; count < to; count++)
            Deployment.Add();
    }

    /// <summary>Ends all replicas, does something, and starts as many new ones.</summary>
    public async Task ReplaceAllAsync(Signal signal, Action? meanwhile = null)
    {
        var count = Deployment.Members.Count;
        await RemoveAsync(Deployment.Members, signal);
        meanwhile?.Invoke();
        Grow(count);
    }

    /// <summary>Dumps the database under writes, and later restores that dump while no replica runs.</summary>
    public async Task RestoreAsync()
    {
        var dumpedAt = Record.Now;
        Deployment.Database!.Dump();
        await Faults.Seconds(8);
        await ReplaceAllAsync(Signal.Terminate, () =>
        {
            run.Report(run.Ledger.Losses());
            Deployment.Database.Restore(Deployment.Layout.DatabaseName);
            run.Ledger.Undo(dumpedAt);
        });
    }

    /// <summary>Starts replicas, and waits until they are ready.</summary>
    private async Task AddAsync(int count)
    {
        var former = Deployment.Members;
        Grow(former.Count + count);
        await run.UntilAsync(() => Deployment.Members.Except(former).ToList() is [_, ..] added
            && added.TrueForAll(member => Deployment[member].IsReady), "A new replica did not become ready.", ProgressDeadline);
    }

    private Task RemoveAsync(IReadOnlyList<int> members, Signal signal) => Task.WhenAll(members.Select(async member =>
    {
        // A replica that has exited meanwhile has a successor, which must go in its place.
        var removed = Deployment.Remove(member);
        await run.Faults.StopAsync(removed, signal, seconds: 0);
        await Deployment[removed].Exit;
    }));
}
