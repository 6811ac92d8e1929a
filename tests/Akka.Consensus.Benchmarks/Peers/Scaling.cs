using Akka.Consensus.Cli;
using ScottPlot;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Plots three-voter throughput against the number of clients, and single-client latency against the number of voters.</summary>
internal static class Scaling
{
    private static readonly int[] Clients = [1, 4, 16, 64, 256, 1024];
    private static readonly int[] Voters = [3, 5, 7];

    public static async Task RunAsync(FileInfo picture, int seconds, CancellationToken stop)
    {
        var (rates, latencies) = (new List<double>(), new List<double>());
        foreach (var voters in Voters)
        {
            using var service = new AkkaConsensus(voters);
            await service.StartAsync(stop);
            foreach (var clients in voters == Voters[0] ? Clients : [])
                rates.Add(Math.Round((await MeasureAsync(clients)).PairsPerSecond));
            latencies.Add(Math.Round((await MeasureAsync(1)).P50Ms, 1));

            async Task<BenchJson> MeasureAsync(int clients)
            {
                var figures = await service.MeasureAsync(new Load(clients, seconds), stop);
                Terminal.Out.Line($"{voters} voters, {clients} clients: {figures.PairsPerSecond:0} pairs/s, p50 {figures.P50Ms:0.0} ms");
                return figures;
            }
        }

        var plots = new Multiplot { Layout = new ScottPlot.MultiplotLayouts.Columns() };
        plots.AddPlots(2);
        Draw(plots.GetPlot(0), "clients, with three voters", Clients, "pairs/s", rates);
        Draw(plots.GetPlot(1), "voters, with one client", Voters, "p50 of a pair, ms", latencies);
        plots.SavePng(picture.FullName, 1000, 340);
    }

    private static void Draw(Plot plot, string across, int[] ticks, string up, List<double> values)
    {
        foreach (var bar in plot.Add.Bars(values.ToArray()).Bars)
            bar.Label = $"{bar.Value:#,0.#}";
        plot.Axes.Bottom.SetTicks(Generate.Consecutive(ticks.Length), [.. ticks.Select(t => $"{t}")]);
        plot.Axes.Margins(bottom: 0, top: 0.2);
        plot.XLabel(across);
        plot.YLabel(up);
    }
}
