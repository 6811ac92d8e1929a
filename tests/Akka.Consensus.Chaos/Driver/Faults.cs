using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>A time in which something held for a member.</summary>
internal readonly record struct Period(int Member, double From, double To);

/// <summary>Injects faults, and remembers whom they touched. Each task completes when its fault has ended. Thread-safe.</summary>
internal sealed class Faults(Deployment deployment)
{
    // A delay in seconds that outlasts each fault.
    private const double Hang = 600;

    private readonly Dictionary<MemberProcess, (int Depth, double Since)> _suspended = [];
    private Task _diskFault = Task.CompletedTask;

    /// <summary>The members that a fault has singled out since the cluster last recovered.</summary>
    public ConcurrentBag<int> SingledOut { get; } = [];

    /// <summary>Whether faults overlap deployments. Then any process may have to exit with 1, to take another seat.</summary>
    public bool MayCostSeats { get; set; }

    /// <summary>When a member did not run. Pauses that overlap are one period.</summary>
    public ConcurrentQueue<Period> Pauses { get; } = [];

    /// <summary>When a member had no link to any other.</summary>
    public ConcurrentQueue<Period> Isolations { get; } = [];

    /// <summary>When the database was down, or unreachable for a member.</summary>
    public ConcurrentQueue<(double From, double To)> DatabaseOutages { get; } = [];

    public static Task Seconds(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds));

    /// <summary>Ends a process, and delays its restart.</summary>
    public async Task StopAsync(int member, Signal signal, double seconds)
    {
        Begin($"{signal}, restart after {seconds:0} s", member);
        deployment.Hold(member);
        deployment[member].Send(signal);

        // Kubernetes' default grace period, or the one that the manual gives for seats.
        await Task.WhenAny(deployment[member].Exit, Seconds(deployment.Layout.HasSeats ? 35 : 30));
        deployment[member].Send(Signal.Kill);
        await Seconds(seconds);
        deployment.Release(member);
    }

    /// <summary>Kills a node, and restarts it with an empty data directory.</summary>
    public async Task LoseDiskAsync(int member)
    {
        Begin("Lost disk", member);
        deployment.Hold(member);
        deployment[member].Send(Signal.Kill);
        await deployment[member].Exit;
        deployment.DeleteDataOf(member);
        deployment.Release(member);
    }

    public Task PauseAsync(int member, double seconds)
    {
        Begin($"Pause for {seconds:0} s", member);
        return SuspendAsync(deployment[member], seconds);
    }

    public Task PauseAsync(int member, Task until)
    {
        Begin("Pause", member);
        return SuspendAsync(deployment[member], until);
    }

    /// <summary>Short pauses, as under a CPU limit.</summary>
    public Task StutterAsync(int[] members, double seconds, int seed)
    {
        Begin($"Short pauses for {seconds:0} s", members);
        return Task.WhenAll(members.Select(async member =>
        {
            var random = new Random(seed ^ member);
            for (var end = Record.Now + seconds; Record.Now < end; await Seconds(0.3))
                await SuspendAsync(deployment[member], 0.6 + 1.2 * random.NextDouble());
        }));
    }

    /// <summary>Ends a process, and completes when its successor has been started.</summary>
    public async Task<MemberProcess> RestartAsync(int member, Signal signal)
    {
        var former = deployment[member];
        await StopAsync(member, signal, 0);
        while (deployment[member] == former)
            await Seconds(0.02);
        return deployment[member];
    }

    /// <summary>Kills a process. Its successor accepts connections, but does not respond on them for a while.</summary>
    public async Task StartSlowlyAsync(int member, double seconds)
    {
        var successor = await RestartAsync(member, Signal.Kill);

        // A process that never listens is left to the oracles.
        for (var end = Record.Now + 30; !successor.IsListening(); await Seconds(0.02))
        {
            if (successor.Exit.IsCompleted || Record.Now > end)
                return;
        }

        Begin($"Slow start for {seconds:0} s", member);
        await SuspendAsync(successor, seconds);
    }

    /// <summary>Lets a process run for a fifth of the time, until a task completes.</summary>
    public async Task ThrottleAsync(MemberProcess process, Task until)
    {
        for (Begin("A fifth of the CPU time", process.Index); !until.IsCompleted; await Seconds(0.02))
            await SuspendAsync(process, 0.08);
    }

    public Task StarveAsync(int member, double seconds)
    {
        Begin($"Exhausted thread pool for {seconds:0} s", member);
        deployment[member].Command($"starve {Record.Now + seconds}");
        return Seconds(seconds);
    }

    public Task CutLinkAsync(int one, int other, double seconds, bool isOneWay = false)
    {
        Begin($"Dead link{(isOneWay ? ", one-way," : "")} for {seconds:0} s", one, other);
        return CutAsync(isOneWay ? [(one, other)] : [(one, other), (other, one)], resets: false, seconds);
    }

    /// <summary>Cuts each of these members off from all others.</summary>
    public async Task IsolateAsync(int[] members, double seconds, bool resets = false)
    {
        Begin($"Outage that {(resets ? "resets" : "drops")} for {seconds:0} s", members);
        var links = deployment.Members.SelectMany(from => deployment.Members.Except([from]), (from, to) => (from, to));
        var start = Record.Now;
        await CutAsync([.. links.Where(link => members.Contains(link.from) || members.Contains(link.to))], resets, seconds);
        foreach (var member in members)
            Isolations.Enqueue(new Period(member, start, start + seconds));
    }

    public Task HangDisksAsync(int[] members, double seconds) =>
        QueueDiskFaultAsync($"Hanging disk for {seconds:0} s", members, Hang, seconds);

    public Task SlowDisksAsync(int[] members, double delay, double seconds) =>
        QueueDiskFaultAsync($"Slow disk, {delay:0.0} s per sync, for {seconds:0} s", members, delay, seconds);

    public async Task FailWritesAsync(int member, double seconds)
    {
        Begin($"Failing writes for {seconds:0} s", member);
        var id = deployment[member].Id;
        Limit("0");
        await Seconds(seconds);
        Limit("unlimited");

        void Limit(string size) => Network.Shell($"prlimit --pid={id} --fsize={size}: 2> /dev/null || [ ! -e /proc/{id}/cwd ]");
    }

    public async Task LoseDatabaseAsync(bool isSilent, double seconds)
    {
        Begin($"The database {(isSilent ? "is silent" : "refuses")} for {seconds:0} s", [.. deployment.Members]);
        DatabaseOutages.Enqueue((Record.Now, Record.Now + seconds));
        if (isSilent)
        {
            await Network.SilenceDatabaseAsync(member: null, Seconds(seconds));
            return;
        }

        deployment.Database!.Stop();
        await Seconds(seconds);
        deployment.Database.Start();
    }

    public Task CutFromDatabaseAsync(int member, double seconds)
    {
        Begin($"Dead link to the database for {seconds:0} s", member);
        DatabaseOutages.Enqueue((Record.Now, Record.Now + seconds));
        return Network.SilenceDatabaseAsync(member, Seconds(seconds));
    }

    public Task StallDatabaseAsync(double seconds, bool withReads)
    {
        Begin($"Stall of the database's {(withReads ? "reads and " : "")}writes for {seconds:0} s", [.. deployment.Members]);
        return deployment.Database!.StallAsync(withReads, Seconds(seconds));
    }

    public Task StallSqliteAsync(double seconds)
    {
        Begin($"Another connection holds SQLite's write lock for {seconds:0} s", [.. deployment.Members]);
        return deployment.Sqlite!.StallAsync(() => Seconds(seconds));
    }

    /// <summary>The member keeps running, but each of its statements hangs when it takes or releases a lock.</summary>
    public Task CutFromSqliteAsync(int member, Task until)
    {
        Begin("Hanging access to SQLite", member);
        return DelayCallsAsync(member, "fcntl", Hang, until, $"--trace-path={deployment.Sqlite!.LockFile}");
    }

    /// <summary>The fault ends with the timeout of the last transfer that names the account.</summary>
    public Task TransferToBrokenAsync(string account, double seconds)
    {
        Begin($"Transfers to {account}, which cannot start, for {seconds:0} s", [.. deployment.Members]);
        foreach (var member in deployment.Members)
            deployment[member].Command($"broken {account} {Record.Now + seconds}");
        return Seconds(seconds + Bank.Patience.TotalSeconds);
    }

    public void Quarantine(int member, int by)
    {
        Begin($"Quarantine by member {by}", member);
        deployment[by].Command($"quarantine {Layout.AddressOf(member)}");
    }

    private void Begin(string fault, params int[] members)
    {
        Deployment.Say($"{fault}: member {string.Join(", ", members)}");

        // After a fault of all members, none is worse off than another, so none has a reason to exit.
        if (members.Length > 1 && members.Length == deployment.Members.Count)
            return;
        foreach (var member in members)
            SingledOut.Add(member);
    }

    /// <summary>A process can have only one tracer, so a second fault of the disks waits for the first.</summary>
    private async Task QueueDiskFaultAsync(string fault, int[] members, double delay, double seconds)
    {
        var ended = new TaskCompletionSource();
        await Interlocked.Exchange(ref _diskFault, ended.Task);
        try
        {
            Begin(fault, members);
            await DelaySyncsAsync(members, delay, seconds);
        }
        finally
        {
            ended.SetResult();
        }
    }

    private async Task DelaySyncsAsync(int[] members, double delay, double seconds)
    {
        var delaying = Task.WhenAll(members.Select(member => DelayCallsAsync(member, "fsync,fdatasync", delay, Seconds(seconds))));

        // An idle log would not notice the disks, so new shards ask for their leases.
        while (await Task.WhenAny(delaying, Seconds(2)) != delaying)
            deployment[deployment.Replicas[0]].Command($"request entity:waiting{Guid.NewGuid():N}");
        await delaying;
    }

    private async Task DelayCallsAsync(int member, string calls, double delay, Task until, params string[] filters)
    {
        using var tracer = Process.Start("strace", ["-fqq", "-o/dev/null", $"--trace={calls}", .. filters,
            $"--inject={calls}:delay_enter={1000 * delay:0}ms", $"--attach={deployment[member].Id}"]);
        await until;
        tracer.Kill();
        await tracer.WaitForExitAsync();
    }

    private async Task CutAsync(List<(int From, int To)> links, bool resets, double seconds)
    {
        deployment.Network.Change(links, resets, isCut: true);
        await Seconds(seconds);
        deployment.Network.Change(links, resets, isCut: false);
    }

    private Task SuspendAsync(MemberProcess process, double seconds) => SuspendAsync(process, Seconds(seconds));

    private async Task SuspendAsync(MemberProcess process, Task until)
    {
        ChangeDepth(+1);
        await until;
        ChangeDepth(-1);

        void ChangeDepth(int change)
        {
            lock (_suspended)
            {
                var (depth, since) = _suspended.Remove(process, out var pause) ? pause : (0, Record.Now);
                depth += change;
                process.Send(depth > 0 ? Signal.Stop : Signal.Continue);
                if (depth > 0)
                    _suspended[process] = (depth, since);
                else
                    Pauses.Enqueue(new Period(process.Index, since, Record.Now));
            }
        }
    }
}
