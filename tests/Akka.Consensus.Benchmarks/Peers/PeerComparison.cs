using System.Diagnostics;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Measures the systems in turn, for several rounds. Machine speed varies, so ratios are computed per round.</summary>
internal static class PeerComparison
{
    private const string Ours = "Akka.Consensus";
    private const int Members = 3;
    private const int IdleSeconds = 10;
    private const int ShellRuns = 5;
    private const int StopSignal = 19;

    private sealed record Figure(int Round, string System, string Name, double Value);

    public static async Task RunAsync(int rounds, int seconds, CancellationToken stop)
    {
        List<(string Name, Func<LockService> Create)> systems = [(Ours, () => new AkkaConsensus(Members))];
        AddPeer("etcd", Etcd.IsInstalled, Etcd.Packages, () => new Etcd());
        AddPeer("ZooKeeper", ZooKeeper.IsInstalled, ZooKeeper.Packages, () => new ZooKeeper());
        var (figures, floors) = (new List<Figure>(), new List<(double Sync, double RoundTrip)>());
        for (var round = 1; round <= rounds; round++)
        {
            floors.Add((Floor.SyncMs(), Floor.RoundTripMs()));
            foreach (var (system, create) in systems)
            {
                using var service = create();
                await service.StartAsync(stop);
                try
                {
                    await MeasureAsync(service, seconds, (name, value) => Report(new Figure(round, system, name, value)), stop);
                }
                catch (TimeoutException stuck) when (system != Ours)
                {
                    // ZooKeeper does not always recover from a frozen leader.
                    Terminal.Out.Line($"round {round}: {stuck.Message}; its other figures of this round are left out");
                }
            }

            var capacity = await AkkaConsensus.MeasureCapacityAsync(stop);
            Report(new Figure(round, Ours, "a million locks, bytes of a member for each", capacity.MemoryPerLock));
            Report(new Figure(round, Ours, "a million locks, of which the table", capacity.Table.BytesPerLock));
            Report(new Figure(round, Ours, "a million locks, to acquire them, s", capacity.FillSeconds));
            Report(new Figure(round, Ours, "a million locks, all killed until a read, s", capacity.RestartSeconds));
        }

        Print(figures);
        Terminal.Out.Line(
            $"one sync: {Spread(floors.Select(f => f.Sync))} ms; one round trip: {Spread(floors.Select(f => f.RoundTrip))} ms");

        void Report(Figure figure)
        {
            Terminal.Error.Line($"round {figure.Round} of {rounds}, {figure.System}: {figure.Name}: {Text(figure.Value)}");
            figures.Add(figure);
        }

        void AddPeer(string name, bool isInstalled, string packages, Func<LockService> create)
        {
            if (isInstalled)
                systems.Add((name, create));
            else
                Terminal.Error.Line($"{name} is not installed, and is left out: apt-get install {packages}");
        }
    }

    private static async Task MeasureAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        report("64 clients, pairs/s", (await LoadAsync(new Load(64, seconds))).Figures.PairsPerSecond);
        var many = await LoadAsync(new Load(256, seconds));
        report("256 clients, pairs/s", many.Figures.PairsPerSecond);
        report("256 clients, CPU ms a pair", many.CpuMs);
        report("one hot lock, 64 clients, pairs/s", (await LoadAsync(new Load(64, seconds, Hot: true))).Figures.PairsPerSecond);
        var one = await LoadAsync(new Load(1, seconds));
        report("one client, p50 ms", one.Figures.P50Ms);
        report("one client, p99 ms", one.Figures.P99Ms);
        report("one client, CPU ms a pair", one.CpuMs);
        report("one client, context switches a pair", one.Switches);

        await Task.Delay(TimeSpan.FromSeconds(IdleSeconds / 2), stop);
        var idle = await service.CostOfAsync(Task.Delay(TimeSpan.FromSeconds(IdleSeconds), stop));
        report("idle member, % of a core", idle.CpuMs / 10 / IdleSeconds / Members);
        report("idle member, context switches/s", idle.Switches / IdleSeconds / Members);
        if (service.LockCommand is { } command)
        {
            var clock = Stopwatch.StartNew();
            for (var i = 0; i < ShellRuns; i++)
                await LockService.RunAsync(command, stop);
            report("lock from a shell, s", clock.Elapsed.TotalSeconds / ShellRuns);
        }

        foreach (var (name, load) in new[] { ("one client", new Load(1, 1)), ("256 clients", new Load(256, 1)) })
        {
            foreach (var stage in await service.BreakDownAsync(load, stop))
                report($"{name}, a command's p50 ms: {stage.Stage}", stage.P50Ms);
        }

        report("leader frozen, slowest pair, s", await FailoverAsync(service, StopSignal, stop));
        report("leader killed, slowest pair, s", await FailoverAsync(service, Signals.Kill, stop));

        async Task<(BenchJson Figures, double CpuMs, double Switches)> LoadAsync(Load load)
        {
            var running = service.MeasureAsync(load, stop);
            var (cpu, switches) = await service.CostOfAsync(running);
            var figures = await running;
            var pairs = figures.PairsPerSecond * (load.Seconds + load.WarmUp);
            return (figures, cpu / pairs, switches / pairs);
        }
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

    private static void Print(List<Figure> figures)
    {
        var systems = figures.Select(f => f.System).Distinct().ToList();
        TextTable.Write(Terminal.Out,
        [
            ["median (lowest to highest)", .. systems, "ours / the better peer"],
            .. figures.GroupBy(f => f.Name).Select(string[] (row) =>
            [
                row.Key,
                .. systems.Select(system => Spread(row.Where(f => f.System == system).Select(f => f.Value))),
                Spread(row.GroupBy(f => f.Round).Where(round => round.Count() > 1).Select(Ratio)),
            ]),
        ]);
    }

    private static double Ratio(IEnumerable<Figure> round)
    {
        var ours = round.Single(f => f.System == Ours);
        var peers = round.Where(f => f != ours).Select(f => f.Value);
        return ours.Value / (ours.Name.EndsWith("pairs/s", StringComparison.Ordinal) ? peers.Max() : peers.Min());
    }

    private static string Spread(IEnumerable<double> values) => values.Order().ToArray() is [_, ..] sorted
        ? $"{Text(PairBench.At(sorted, 0.5))} ({Text(sorted[0])} to {Text(sorted[^1])})"
        : "";

    private static string Text(double value) => value >= 30 ? $"{value:N0}" : value >= 3 ? $"{value:N1}" : $"{value:N2}";
}
