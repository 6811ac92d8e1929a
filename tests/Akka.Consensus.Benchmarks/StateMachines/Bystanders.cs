using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Cli;
using Akka.Consensus.Core;
using Akka.Consensus.Replication;

namespace Akka.Consensus.Benchmarks.StateMachines;

/// <summary>What a busy or a large state machine costs a client that only takes locks, and what a large one costs the voters.</summary>
internal static class Bystanders
{
    private const int Callers = 512;
    private const int Writers = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Phase = TimeSpan.FromSeconds(6);

    public static async Task<int> RunAsync(int mebibytes, string? only, CancellationToken stop)
    {
        if (only is null or "busy")
            await BusyAsync(stop);
        if (only is null or "json")
            await LargeAsync($"{mebibytes} MiB of JSON", "notes", mebibytes * 40, NoteWriter, stop);
        if (only is null)
            await MapAsync(mebibytes / 10, stop);
        if (only is null or "map")
            await MapAsync(mebibytes, stop);
        if (only is null or "heap")
        {
            await HeapLimit.RunAsync(valueBytes: 16 * 1024, keysInWrite: 1, stop);
            await HeapLimit.RunAsync(valueBytes: 1, keysInWrite: 500, stop);
        }

        return ExitCodes.Success;
    }

    private static Task MapAsync(int mebibytes, CancellationToken stop) =>
        LargeAsync($"a map of {mebibytes} MiB", $"akka.consensus.maps/{MachineCluster.Map}", mebibytes * 64, MapWriter, stop);

    /// <summary>Each write adds 100 notes, which take 25 KiB.</summary>
    private static Func<int, Task> NoteWriter(ActorSystem client) => write => ReplicatedStateMachines.Get(client).Get<Note[], int>("notes")
        .ApplyAsync([.. Enumerable.Range(0, write < 0 ? 1 : 100).Select(i => new Note($"{write:D6}/{i:D2}", new string('x', 247)))]);

    /// <summary>Each write adds 16 KiB.</summary>
    private static Func<int, Task> MapWriter(ActorSystem client) => write =>
        ReplicatedMaps.Get(client).Get(MachineCluster.Map).PutAsync($"key/{write}", new byte[write < 0 ? 1 : 16 * 1024]);

    private static async Task BusyAsync(CancellationToken stop)
    {
        await using var cluster = new MachineCluster();
        var (client, other) = (cluster.Connect(), cluster.Connect());
        var busy = ReplicatedStateMachines.Get(client).Get<int, long>("busy");
        await WarmUpAsync(client, _ => busy.ApplyAsync(0, cancellationToken: stop), stop);
        await using var held = await WarmUpAsync(other, _ => Task.CompletedTask, stop);
        var before = await StatusAsync(other, stop);

        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var commands = Enumerable.Range(0, Callers).Select(_ => LongestAsync(() => busy.ApplyAsync(1, cancellationToken: stop), end.Token));
        var (calling, apart, beside) = (Task.WhenAll(commands), LockAsync(other, end.Token), LockAsync(client, end.Token));
        await Task.Delay(Phase, stop);
        await ConsensusMembers.Get(other).TransferLeadershipAsync(before.Voters.First(v => v.Node != before.Leader.Node).Node.Value, stop);
        await Task.Delay(Phase, stop);
        await end.CancelAsync();

        Console.WriteLine($"{Callers} callers, 3.4 ms a command, and a transfer: slowest pair {await apart:F0} ms, in the callers' session "
            + $"{await beside:F0} ms; slowest command {(await calling).Max():F0} ms; {await busy.QueryAsync(0, cancellationToken: stop)} "
            + $"commands; {await OutcomeAsync(other, before, held, stop)}");
    }

    private static async Task LargeAsync(string title, string name, int writes, Func<ActorSystem, Func<int, Task>> writer,
        CancellationToken stop)
    {
        await using var cluster = new MachineCluster();
        var (client, other) = (cluster.Connect(), cluster.Connect());
        var write = writer(client);
        await WarmUpAsync(client, _ => write(-1), stop);
        await using var held = await WarmUpAsync(other, _ => Task.CompletedTask, stop);
        var before = await StatusAsync(other, stop);

        var clock = Stopwatch.StartNew();
        var filling = await WriteAllAsync(Writers, TimeSpan.Zero);
        var filled = clock.Elapsed;

        // Writing everything once more makes the voters save the full state, and take a snapshot of it.
        var full = await WriteAllAsync(writers: 1, 2 * Phase);
        var saved = (await StatusAsync(other, stop)).Machines.Where(m => m.Name == name).ToList();
        Console.WriteLine($"{title}: filled in {filled.TotalSeconds:F1} s, with {filling}; written again with {full}; "
            + $"{saved.Min(m => m.Bytes) >> 20} MiB saved in {saved.Max(m => m.SaveTime).TotalSeconds:F1} s; "
            + $"peak memory {cluster.PeakMemory} MiB; {await OutcomeAsync(other, before, held, stop)}");

        cluster.Restart();
        clock.Restart();
        var later = cluster.Connect();
        await using var first = await ReplicatedLocks.Get(later).Get("first").AcquireAsync(TimeSpan.FromMinutes(1), stop);
        var locked = clock.Elapsed;
        await writer(later)(-1);
        Console.WriteLine($"{title}: from a restart of all to the first lock {locked.TotalSeconds:F1} s, "
            + $"and to the first write {clock.Elapsed.TotalSeconds:F1} s; peak memory {cluster.PeakMemory} MiB");

        async Task<string> WriteAllAsync(int writers, TimeSpan rest)
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var (bystander, small) = (LockAsync(other, end.Token), LongestAsync(() => write(-1), end.Token));
            var options = new ParallelOptions { MaxDegreeOfParallelism = writers, CancellationToken = stop };
            await Parallel.ForAsync(0, writes, options, async (i, _) => await write(i));
            await Task.Delay(rest, stop);
            await end.CancelAsync();
            return $"a slowest pair of {await bystander:F0} ms and a slowest small command of {await small:F0} ms";
        }
    }

    /// <summary>Runs the code once that is measured afterwards.</summary>
    /// <returns>A lock to hold meanwhile.</returns>
    private static async Task<LockHandle> WarmUpAsync(ActorSystem client, Func<int, Task> call, CancellationToken stop)
    {
        var held = await ReplicatedLocks.Get(client).Get($"held/{Guid.NewGuid()}").AcquireAsync(TimeSpan.FromMinutes(1), stop);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        end.CancelAfter(Phase / 2);
        await Task.WhenAll(LockAsync(client, end.Token), LongestAsync(() => call(0), end.Token));
        return held;
    }

    private static Task<double> LockAsync(ActorSystem client, CancellationToken end)
    {
        var own = ReplicatedLocks.Get(client).Get($"pairs/{Guid.NewGuid()}");
        return LongestAsync(
            async () => await (await own.AcquireAsync(TimeSpan.FromMinutes(1), CancellationToken.None)).DisposeAsync(), end);
    }

    /// <summary>Repeats a call.</summary>
    /// <returns>The milliseconds of the slowest.</returns>
    private static async Task<double> LongestAsync(Func<Task> call, CancellationToken end)
    {
        var longest = 0.0;
        while (!end.IsCancellationRequested)
        {
            var begun = Stopwatch.GetTimestamp();
            await call();
            longest = Math.Max(longest, Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
            await Task.Delay(Pause, CancellationToken.None);
        }

        return longest;
    }

    private static async Task<string> OutcomeAsync(ActorSystem client, StatusAnswer before, LockHandle held, CancellationToken stop) =>
        $"new ballots: {(await StatusAsync(client, stop)).Leader.Round - before.Leader.Round}; the held lock is {held.State}";

    private static Task<StatusAnswer> StatusAsync(ActorSystem client, CancellationToken stop) =>
        ((ReplicatedLocks)ReplicatedLocks.Get(client)).Client.StatusAsync(timeout: null, stop);
}
