using System.Collections.Concurrent;
using System.Diagnostics;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>The latencies are those of the commits, in milliseconds. An accepted command counts as a commit, and as a deposit.</summary>
internal sealed record LoadResult(double[] Latencies, int Aborts, double Seconds, int Deposits)
{
    public int Commits => Latencies.Length;

    public static LoadResult Merge(IReadOnlyList<LoadResult> parts) =>
        new([.. parts.SelectMany(part => part.Latencies)], parts.Sum(part => part.Aborts), parts.Max(part => part.Seconds),
            parts.Sum(part => part.Deposits));

    public double Quantile(double share) => Latencies.Order().ElementAtOrDefault((int)Math.Ceiling(share * Commits) - 1);
}

/// <summary>Callers that each make one random transfer or command after the other. An aborted call is not repeated.</summary>
/// <param name="callers">The number of callers in all members together.</param>
/// <param name="accounts">The number of ordinary accounts.</param>
/// <param name="partner">The account that takes part in every transfer; null for none.</param>
internal sealed class Load(int callers, int accounts, int? partner = null)
{
    /// <summary>It follows the ordinary accounts.</summary>
    public const int HotAccount = 1000;

    /// <summary>The last account. It only receives money, so its operations commute.</summary>
    public const int RevenueAccount = 1001;

    /// <summary>So high that no transfer lacks money.</summary>
    public const long InitialBalance = 1_000_000;

    public static readonly Dictionary<string, Load> Rows = new()
    {
        ["1/100"] = new(1, 100),
        ["64/100"] = new(64, 100),
        ["64/1000"] = new(64, 1000),
        ["64/hot"] = new(64, 1000, HotAccount),
        ["64/commuting"] = new(64, 1000, RevenueAccount),
        ["64/1000/spread"] = new(64, 1000) { Members = MemberSetup.Count },
        ["64/1000/mixed"] = new(64, 1000) { CommandsInTen = 9 },
        ["1/100/commands"] = new(1, 100) { CommandsInTen = 10 },
        ["64/1000/commands"] = new(64, 1000) { CommandsInTen = 10 },
    };

    /// <summary>How many of ten calls are commands. The others are transfers.</summary>
    public int CommandsInTen { get; private init; }

    public bool HasTransfers => CommandsInTen < 10;

    /// <summary>The callers run in this many members.</summary>
    public int Members { get; private init; } = 1;

    public async Task<LoadResult> RunAsync(IBank bank, TimeSpan length, int member = 0)
    {
        var own = (callers + member) / Members;
        var (latencies, aborts, clock) = (new ConcurrentQueue<double>(), 0, Stopwatch.StartNew());
        var (calls, deposits) = (0, 0);
        await Parallel.ForAsync(0, own, new ParallelOptions { MaxDegreeOfParallelism = own }, async (_, _) =>
        {
            for (var start = clock.Elapsed; start < length; start = clock.Elapsed)
            {
                var (from, to) = NextPair();
                var isCommand = Interlocked.Increment(ref calls) % 10 < CommandsInTen;
                if (!await (isCommand ? bank.DepositAsync(to) : bank.TransferAsync(from, to)))
                {
                    Interlocked.Increment(ref aborts);
                    continue;
                }

                latencies.Enqueue((clock.Elapsed - start).TotalMilliseconds);
                if (isCommand)
                    Interlocked.Increment(ref deposits);
            }
        });
        return new LoadResult([.. latencies], aborts, clock.Elapsed.TotalSeconds, deposits);
    }

    public (int From, int To) NextPair()
    {
        while (true)
        {
            var (one, other) = (Random.Shared.Next(accounts), partner ?? Random.Shared.Next(accounts));
            if (one != other)
                return other == RevenueAccount || Random.Shared.Next(2) == 0 ? (one, other) : (other, one);
        }
    }
}
