using System.Diagnostics;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Measures the systems in turn, for several rounds. Machine speed varies, so ratios are computed per round.</summary>
internal static class PeerComparison
{
    private const string Default = "embedded";
    private const string Threads = "embedded, our transport";
    private const string Baseline = "embedded, baseline";
    private const string Node = "node";
    private const int Members = 3;
    private const int IdleSeconds = 10;
    private const int ShellRuns = 5;
    private const int StopSignal = 19;

    private static readonly string[] Ours = [Default, Threads, Baseline, Node];

    private delegate Task Measure(LockService service, int seconds, Action<string, double> report, CancellationToken stop);

    private sealed record Figure(int Round, string System, string Name, double Value)
    {
        /// <summary>Whether more is better.</summary>
        public bool IsRate => Name.Split(' ')[^1] is "pairs/s" or "commands/s";
    }

    private sealed record Contender(string Name, Func<LockService> Create, Measure[] Parts);

    public static async Task RunAsync(int rounds, int seconds, CancellationToken stop)
    {
        Contender[] systems =
        [
            new(Default, () => new Embedded(Embedded.WithDefaults), [PairsAsync, DetailsAsync, CommandsAsync, IdleAsync, FailoversAsync]),
            new(Threads, () => new Embedded(Embedded.WithThreads), [PairsAsync, DetailsAsync, CommandsAsync]),
            new(Node, () => new AkkaConsensus(Members), [PairsAsync, DetailsAsync, IdleAsync, FailoversAsync]),
            .. InstalledPeers([PairsAsync, DetailsAsync, IdleAsync, FailoversAsync]),
            new("dotNext", () => new DotNextRaft(), [CommandsAsync]),
        ];
        var (figures, floors) = (new List<Figure>(), new List<(double Sync, double RoundTrip)>());
        for (var round = 1; round <= rounds; round++)
        {
            floors.Add((Floor.SyncMs(), Floor.RoundTripMs()));
            await TakeTurnsAsync(systems, round, seconds, Report, stop);
            await WatchesAsync(round, seconds, basePort: null, Report, stop);
            await ColdStartAsync(round, Report, stop);
            using var large = new Embedded(Embedded.WithDefaults);
            await large.StartAsync(stop);
            Report(new Figure(round, Default, "a million locks, all killed until a read, s", await large.MeasureRestartAsync(stop)));
        }

        Print(figures);
        PrintFloors(floors);

        void Report(Figure figure) => Record(figures, figure);
    }

    /// <summary>Measures only the rates, the latency and the failovers of embedded voters, etcd and ZooKeeper.</summary>
    public static async Task RunLocksAsync(int rounds, int seconds, CancellationToken stop)
    {
        Measure[] parts = [PairsAsync, FailoversAsync];
        Contender[] systems = [new(Default, () => new Embedded(Embedded.WithDefaults), parts), .. InstalledPeers(parts)];
        var (figures, floors) = (new List<Figure>(), new List<(double Sync, double RoundTrip)>());
        for (var round = 1; round <= rounds; round++)
        {
            floors.Add((Floor.SyncMs(), Floor.RoundTripMs()));
            await TakeTurnsAsync(systems, round, seconds, figure => Record(figures, figure), stop);
        }

        Print(figures);
        PrintFloors(floors);
    }

    /// <summary>Measures only one client, cold and warm.</summary>
    /// <param name="baseline">The executable of another build of this program, or null.</param>
    /// <param name="rounds">How often each system is started.</param>
    /// <param name="seconds">How long the warm client is measured.</param>
    /// <param name="stop">Ends the benchmark.</param>
    public static async Task RunOneClientAsync(string? baseline, int rounds, int seconds, CancellationToken stop)
    {
        List<(string Name, Func<LockService> Create)> systems = [(Default, () => new Embedded(Embedded.WithDefaults))];
        if (baseline is not null)
            systems.Add((Baseline, () => new Embedded(Embedded.WithDefaults) { Executable = baseline }));
        systems.Add((Threads, () => new Embedded(Embedded.WithThreads)));
        if (Etcd.IsInstalled)
            systems.Add(("etcd", () => new Etcd()));
        else
            ReportMissing("etcd", Etcd.Packages);
        var figures = new List<Figure>();
        for (var round = 1; round <= rounds; round++)
        {
            foreach (var (system, create) in systems)
            {
                using var service = create();
                await SingleClient.MeasureAsync(service, seconds, (name, value) => Record(figures, new(round, system, name, value)), stop);
            }

            // Otherwise a system would always run after the same one, and meet what that has left on the disk.
            systems.Reverse();
        }

        Print(figures);
    }

    /// <summary>Measures only the rows for watches.</summary>
    public static async Task RunWatchesAsync(int rounds, int seconds, int? basePort, CancellationToken stop)
    {
        if (!Etcd.IsInstalled)
            ReportMissing("etcd", Etcd.Packages);
        var figures = new List<Figure>();
        for (var round = 1; round <= rounds; round++)
            await WatchesAsync(round, seconds, basePort, figures.Add, stop);
        Print(figures);
    }

    /// <summary>Measures only the rows for a cold start.</summary>
    public static async Task RunColdStartAsync(int rounds, CancellationToken stop)
    {
        var figures = new List<Figure>();
        for (var round = 1; round <= rounds; round++)
            await ColdStartAsync(round, figures.Add, stop);
        Print(figures);
    }

    /// <summary>Measures only the row for clients with a session each.</summary>
    public static async Task RunSessionsAsync(int rounds, int seconds, CancellationToken stop)
    {
        var figures = new List<Figure>();
        for (var round = 1; round <= rounds; round++)
        {
            await MeasureAsync(round, Node, new AkkaConsensus(Members));
            if (Etcd.IsInstalled)
                await MeasureAsync(round, "etcd", new Etcd());
        }

        Print(figures);

        async Task MeasureAsync(int round, string system, LockService service)
        {
            using var owned = service;
            await service.StartAsync(stop);
            await SessionsAsync(service, seconds, (name, value) => figures.Add(new Figure(round, system, name, value)), stop);
        }
    }

    private static IEnumerable<Contender> InstalledPeers(Measure[] parts)
    {
        if (Etcd.IsInstalled)
            yield return new("etcd", () => new Etcd(), parts);
        else
            ReportMissing("etcd", Etcd.Packages);
        if (ZooKeeper.IsInstalled)
            yield return new("ZooKeeper", () => new ZooKeeper(), parts);
        else
            ReportMissing("ZooKeeper", ZooKeeper.Packages);
    }

    private static void ReportMissing(string name, string packages) =>
        Terminal.Error.Line($"{name} is not installed, and is left out: apt-get install {packages}");

    private static void Record(List<Figure> figures, Figure figure)
    {
        Terminal.Error.Line($"round {figure.Round}, {figure.System}: {figure.Name}: {Text(figure.Value)}");
        figures.Add(figure);
    }

    private static async Task TakeTurnsAsync(Contender[] systems, int round, int seconds, Action<Figure> report, CancellationToken stop)
    {
        foreach (var (system, create, parts) in systems)
        {
            using var service = create();
            await service.StartAsync(stop);
            try
            {
                foreach (var part in parts)
                    await part(service, seconds, (name, value) => report(new Figure(round, system, name, value)), stop);
            }
            catch (Exception stuck) when (stuck is TimeoutException or InvalidOperationException && !Ours.Contains(system))
            {
                // ZooKeeper does not always recover from a frozen leader, and at times it stands still for a whole measurement.
                Terminal.Out.Line($"round {round}: {stuck.Message}; its other figures of this round are left out");
            }
        }
    }

    private static async Task SessionsAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        var figures = await service.MeasureAsync(new Load(64, seconds) { Apart = true }, stop);
        report("64 clients with a session each, pairs/s", figures.PairsPerSecond);
    }

    private static async Task ColdStartAsync(int round, Action<Figure> report, CancellationToken stop)
    {
        await ColdStart.MeasureAsync(new Embedded(Embedded.WithDefaults), (name, value) => report(new Figure(round, Default, name, value)),
            stop);
        await ColdStart.MeasureAsync(new AkkaConsensus(Members), (name, value) => report(new Figure(round, Node, name, value)), stop);
        if (Etcd.IsInstalled)
            await ColdStart.MeasureAsync(new Etcd(), (name, value) => report(new Figure(round, "etcd", name, value)), stop);
    }

    private static async Task WatchesAsync(int round, int seconds, int? basePort, Action<Figure> report, CancellationToken stop)
    {
        await Watches.MeasureOursAsync(seconds, basePort, (name, value) => report(new Figure(round, Node, name, value)), stop);
        if (Etcd.IsInstalled)
            await Watches.MeasureEtcdAsync(seconds, basePort, (name, value) => report(new Figure(round, "etcd", name, value)), stop);
    }

    private static async Task PairsAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        var load = new Load(64, seconds, WarmUp: service.WarmUp);

        // The members compile their code during the first load.
        report("64 clients, pairs/s", (await service.MeasureAsync(load with { WarmUp = 15 }, stop)).PairsPerSecond);
        await SessionsAsync(service, seconds, report, stop);
        report("one hot lock, 64 clients, pairs/s", (await service.MeasureAsync(load with { Hot = true }, stop)).PairsPerSecond);
        var one = await CostsAsync(service, load with { Clients = 1 }, stop);
        report("one client, p50 ms", one.Figures.P50Ms);
        report("one client, p99 ms", one.Figures.P99Ms);
        report("one client, CPU ms a pair", one.CpuMs);
        report("one client, context switches a pair", one.Switches);
    }

    private static async Task DetailsAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        var many = await CostsAsync(service, new Load(256, seconds, WarmUp: service.WarmUp), stop);
        report("256 clients, pairs/s", many.Figures.PairsPerSecond);
        report("256 clients, CPU ms a pair", many.CpuMs);
        foreach (var (name, brief) in new[] { ("one client", new Load(1, 1)), ("256 clients", new Load(256, 1)) })
        {
            foreach (var stage in await service.BreakDownAsync(brief, stop))
                report($"{name}, a command's p50 ms: {stage.Stage}", stage.P50Ms);
        }
    }

    private static async Task<(BenchJson Figures, double CpuMs, double Switches)> CostsAsync(LockService service, Load load,
        CancellationToken stop)
    {
        var running = service.MeasureAsync(load, stop);
        var (cpu, switches) = await service.CostOfAsync(running);
        var figures = await running;
        var pairs = figures.PairsPerSecond * (load.Seconds + load.WarmUp);
        return (figures, cpu / pairs, switches / pairs);
    }

    private static async Task CommandsAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        var load = new Load(64, seconds) { Commands = true };
        report("64 callers, commands/s", (await service.MeasureAsync(load, stop)).PairsPerSecond);
        report("one command, p50 ms", (await service.MeasureAsync(load with { Clients = 1, WarmUp = service.WarmUp }, stop)).P50Ms);
    }

    private static async Task IdleAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        await Task.Delay(TimeSpan.FromSeconds(IdleSeconds / 2), stop);
        var idle = await service.CostOfAsync(Task.Delay(TimeSpan.FromSeconds(IdleSeconds), stop));
        report("idle member, % of a core", idle.CpuMs / 10 / IdleSeconds / Members);
        report("idle member, context switches/s", idle.Switches / IdleSeconds / Members);
        if (service.LockCommand is not { } command)
            return;
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < ShellRuns; i++)
            await LockService.RunAsync(command, stop);
        report("lock from a shell, s", clock.Elapsed.TotalSeconds / ShellRuns);
    }

    private static async Task FailoversAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        report("leader frozen, slowest pair, s", await FailoverAsync(service, StopSignal, stop));
        report("leader killed, slowest pair, s", await FailoverAsync(service, Signals.Kill, stop));
    }

    private static async Task<double> FailoverAsync(LockService service, int signal, CancellationToken stop)
    {
        await service.LeaderAsync(stop);

        // The client can take up to three seconds to start. The signal must still arrive within the measured time.
        var load = service.MeasureAsync(new Load(Clients: 1, Seconds: 4, WarmUp: 2), stop);
        var due = Task.Delay(TimeSpan.FromSeconds(5), stop);
        await Task.Delay(TimeSpan.FromSeconds(2), stop);
        var leader = await service.LeaderAsync(stop);
        await due;
        Signals.Send(leader.Id, signal);
        var figures = await load;
        if (signal == StopSignal)
            Signals.Send(leader.Id, Signals.Continue);
        return figures.Errors == 0 ? figures.MaxMs / 1000 : double.PositiveInfinity;
    }

    private static void PrintFloors(List<(double Sync, double RoundTrip)> floors) => Terminal.Out.Line(
        $"one sync: {Spread(floors.Select(f => f.Sync))} ms; one round trip: {Spread(floors.Select(f => f.RoundTrip))} ms");

    private static void PrintFigures(List<Figure> figures)
    {
        var systems = figures.Select(f => f.System).Distinct().ToList();
        var rows = figures.GroupBy(f => f.Name).ToList();
        TextTable.Write(Terminal.Out,
        [
            ["median (lowest to highest)", .. systems],
            .. rows.Select(string[] (row) => [row.Key, .. systems.Select(s => Spread(row.Where(f => f.System == s).Select(f => f.Value)))]),
        ]);
        Terminal.Out.Line("");
    }

    private static void Print(List<Figure> figures)
    {
        PrintFigures(figures);
        var measured = Ours.Intersect(figures.Select(f => f.System)).ToList();
        var rows = figures.GroupBy(f => f.Name).ToList();
        TextTable.Write(Terminal.Out,
        [
            ["ours / the better peer", .. measured],
            .. rows.Where(row => row.Any(f => !Ours.Contains(f.System)))
                .Select(string[] (row) => [row.Key, .. measured.Select(system => Spread(Ratios(row, system)))]),
        ]);
    }

    private static IEnumerable<double> Ratios(IEnumerable<Figure> row, string system) =>
        from ours in row
        where ours.System == system
        let peers = row.Where(f => f.Round == ours.Round && !Ours.Contains(f.System)).Select(f => f.Value).ToList()
        where peers.Any(value => value > 0)
        select ours.Value / (ours.IsRate ? peers.Max() : peers.Min());

    private static string Spread(IEnumerable<double> values) => values.Order().ToArray() is [_, ..] sorted
        ? $"{Text(PairBench.At(sorted, 0.5))} ({Text(sorted[0])} to {Text(sorted[^1])})"
        : "";

    private static string Text(double value) => value >= 30 ? $"{value:N0}" : value >= 3 ? $"{value:N1}" : $"{value:N2}";
}
