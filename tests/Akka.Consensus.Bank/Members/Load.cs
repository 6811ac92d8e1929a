using System.Collections.Concurrent;
using System.Diagnostics;

namespace Akka.Consensus.Bank.Members;

/// <summary>The latencies are those of the commits, in milliseconds.</summary>
internal sealed record LoadResult(int Commits, int Aborts, double Seconds, double P50, double P99, double Max);

/// <summary>Callers that each make one random transfer after the other. An aborted transfer is not repeated.</summary>
internal sealed class Load(int callers, int accounts, bool isHot = false)
{
    /// <summary>The last account.</summary>
    public const int HotAccount = 1000;

    /// <summary>So high that no transfer lacks money.</summary>
    public const long InitialBalance = 1_000_000;

    public static readonly Dictionary<string, Load> Rows = new()
    {
        ["1/100"] = new(1, 100),
        ["64/100"] = new(64, 100),
        ["64/1000"] = new(64, 1000),
        ["64/hot"] = new(64, 1000, isHot: true),
    };

    public async Task<LoadResult> RunAsync(IBank bank, TimeSpan length)
    {
        var (latencies, aborts, clock) = (new ConcurrentQueue<double>(), 0, Stopwatch.StartNew());
        await Parallel.ForAsync(0, callers, new ParallelOptions { MaxDegreeOfParallelism = callers }, async (_, _) =>
        {
            for (var start = clock.Elapsed; start < length; start = clock.Elapsed)
            {
                var (from, to) = NextPair();
                if (await bank.TransferAsync(from, to))
                    latencies.Enqueue((clock.Elapsed - start).TotalMilliseconds);
                else
                    Interlocked.Increment(ref aborts);
            }
        });
        clock.Stop();
        var sorted = latencies.Order().ToArray();
        return new LoadResult(sorted.Length, aborts, clock.Elapsed.TotalSeconds, Quantile(0.5), Quantile(0.99), Quantile(1));

        double Quantile(double share) => sorted.ElementAtOrDefault((int)Math.Ceiling(share * sorted.Length) - 1);
    }

    public (int From, int To) NextPair()
    {
        while (true)
        {
            var (one, other) = (Random.Shared.Next(accounts), isHot ? HotAccount : Random.Shared.Next(accounts));
            if (one != other)
                return Random.Shared.Next(2) == 0 ? (one, other) : (other, one);
        }
    }
}
