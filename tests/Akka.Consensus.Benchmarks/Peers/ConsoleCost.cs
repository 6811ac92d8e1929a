using System.Diagnostics;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>What an open console costs <c>bench locks</c>, and how long its first page takes with a million locks.</summary>
internal static class ConsoleCost
{
    private const int Locks = 1_000_000, Sessions = 100, Contended = 100, Requests = 20;

    // Longer than the console shares a reading.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(600);

    public static async Task RunAsync(int rounds, int seconds, CancellationToken stop)
    {
        using var service = new AkkaConsensus(voters: 3);
        await service.StartAsync(stop);
        using var console = Process.Start(
            new ProcessStartInfo(AkkaConsensus.Tool, ["console", .. service.Contacts]) { RedirectStandardOutput = true })!;
        try
        {
            var address = new Uri((await console.StandardOutput.ReadLineAsync(stop))!.Split(' ')[1]);
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            await http.GetStringAsync(address, stop);
            var page = new Uri(address, "/");
            for (var round = 1; round <= rounds; round++)
            {
                var (load, openFirst) = (new Load(64, seconds, WarmUp: 3), round % 2 == 0);
                var (first, second) = (await RateAsync(openFirst), await RateAsync(!openFirst));
                var (open, closed) = openFirst ? (first, second) : (second, first);
                Terminal.Out.Line($"round {round}: {closed.Rate:N0} pairs/s, with the first page open {open.Rate:N0}: "
                    + $"{open.Rate / closed.Rate:0.00}; the console's process took {open.Share:P1} of a core");

                async Task<(double Rate, double Share)> RateAsync(bool isOpen)
                {
                    using var request = new HttpRequestMessage(HttpMethod.Get, page) { Headers = { { "Accept", "text/event-stream" } } };
                    using var stream = isOpen ? await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop) : null;
                    var (before, clock) = (console.TotalProcessorTime, Stopwatch.StartNew());
                    return ((await service.MeasureAsync(load, stop)).PairsPerSecond, (console.TotalProcessorTime - before) / clock.Elapsed);
                }
            }

            await MeasurePageAsync(service.Access, () => http.GetStringAsync(page, stop), stop);
        }
        finally
        {
            console.Kill();
        }
    }

    private static async Task MeasurePageAsync(Access access, Func<Task<string>> get, CancellationToken stop)
    {
        await using var crowd = ClusterConnection.Open(access, new ClientTimes(TimeSpan.FromMinutes(10), Tick: TimeSpan.FromSeconds(1)));
        await new CapacityFill(crowd.OpenSessions(Sessions), Locks, LineWriter.None).RunAsync(stop);
        for (var i = 0; i < Contended; i++)
            _ = crowd.Locks.Get(CapacityFill.NameOf(i * (Locks / Contended))).AcquireAsync(cancellationToken: stop);
        var (times, text) = (new List<double>(), "");
        for (var i = 0; i < Requests; i++)
        {
            await Task.Delay(Pause, stop);
            var clock = Stopwatch.StartNew();
            text = await get();
            times.Add(clock.Elapsed.TotalMilliseconds);
        }

        if (!text.Contains($"And {Contended - 10} more", StringComparison.Ordinal))
            throw new InvalidOperationException($"the page does not show {Contended} root blockers: {text}");
        Terminal.Out.Line($"the first page, {Locks:N0} locks, {Contended} contended: median {times.Order().ElementAt(Requests / 2):0} ms, "
            + $"slowest {times.Max():0} ms");
    }
}
