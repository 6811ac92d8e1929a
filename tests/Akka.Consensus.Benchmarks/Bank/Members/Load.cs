using System.Collections.Concurrent;
using System.Diagnostics;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>The latencies are those of the commits, in milliseconds. An accepted command counts as a commit, and as a deposit.</summary>
internal sealed record LoadResult(double[] Latencies, int Aborts, double Seconds, int Deposits)
{
    public int Commits => Latencies.Length;

    /// <summary>The commits of the load that ran beside this one.</summary>
    public int Beside { get; init; }

    public static LoadResult Merge(IReadOnlyList<LoadResult> parts) =>
        new([.. parts.SelectMany(part => part.Latencies)], parts.Sum(part => part.Aborts), parts.Max(part => part.Seconds),
            parts.Sum(part => part.Deposits))
        { Beside = parts.Sum(part => part.Beside) };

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
        ["64/new"] = new(64, 0) { Call = (bank, _) => bank.TransferAsync(NextNumber(), NextNumber()) },
        ["64/1000/refusals"] = new(64, 1000) { Call = TransferOrOverdrawAsync },
        ["64/1000/reads"] = new(64, 1000) { Call = (bank, load) => bank.ChangeAsync(load.Pick(2).Select(account => (account, 0L))) },
        ["64/100/ask"] = new(64, 100) { Call = TransferAndAskAsync },
        ["64/1000/one"] = new(64, 1000) { Call = (bank, load) => bank.ChangeAsync((load.NextPair().To, 1)), AddsCoin = true },
        ["8/1000/twenty"] = new(8, 1000)
        {
            Call = (bank, load) => bank.ChangeAsync(load.Pick(20).Select((account, i) => (account, i % 2 == 0 ? 1L : -1L))),
        },
        ["16/locks"] = new(16, 0) { Call = LockAsync, Members = MemberSetup.Count },
        ["16/locks/busy"] = new(16, 0) { Call = LockAsync, Members = MemberSetup.Count, Beside = "64/1000/spread" },
    };

    private static int _lastNumber = RevenueAccount;

    /// <summary>Replaces the transfer. Orleans does not run such a row.</summary>
    public Func<AkkaBank, Load, Task<bool>>? Call { get; private init; }

    /// <summary>How many of ten calls are commands. The others are transfers.</summary>
    public int CommandsInTen { get; private init; }

    public bool HasTransfers => CommandsInTen < 10;

    /// <summary>The callers run in this many members.</summary>
    public int Members { get; private init; } = 1;

    private bool AddsCoin { get; init; }

    /// <summary>A row that runs at the same time.</summary>
    private string? Beside { get; init; }

    public int CallersIn(int member) => member < Members ? (callers + member) / Members : 0;

    public async Task<LoadResult> RunAsync(IBank bank, TimeSpan length, int member = 0)
    {
        var own = CallersIn(member);
        var beside = Beside is null ? null : Rows[Beside].RunAsync(bank, length, member);
        var (latencies, aborts, clock) = (new ConcurrentQueue<double>(), 0, Stopwatch.StartNew());
        var (calls, deposits) = (0, 0);
        await Parallel.ForAsync(0, own, new ParallelOptions { MaxDegreeOfParallelism = own }, async (_, _) =>
        {
            for (var start = clock.Elapsed; start < length; start = clock.Elapsed)
            {
                var isCommand = Interlocked.Increment(ref calls) % 10 < CommandsInTen;
                if (!await CallAsync(bank, isCommand))
                {
                    Interlocked.Increment(ref aborts);
                    continue;
                }

                latencies.Enqueue((clock.Elapsed - start).TotalMilliseconds);
                if (isCommand || AddsCoin)
                    Interlocked.Increment(ref deposits);
            }
        });
        var result = new LoadResult([.. latencies], aborts, clock.Elapsed.TotalSeconds, deposits);
        return beside is null ? result : result with { Beside = (await beside).Commits };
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

    private static int NextNumber() => Interlocked.Increment(ref _lastNumber);

    private static Task<bool> TransferOrOverdrawAsync(AkkaBank bank, Load load)
    {
        var ((from, to), amount) = (load.NextPair(), Random.Shared.Next(10) == 0 ? 100 * InitialBalance : 1);
        return bank.ChangeAsync((from, -amount), (to, amount));
    }

    private static async Task<bool> TransferAndAskAsync(AkkaBank bank, Load load)
    {
        var (from, to) = load.NextPair();
        return await bank.TransferAsync(from, to) && await bank.BalanceAsync(to) >= 0;
    }

    private static async Task<bool> LockAsync(AkkaBank bank, Load load)
    {
        await using var held = await bank.Locks.Get($"{Environment.ProcessId}-{NextNumber()}").AcquireAsync(Member.Patience);
        return true;
    }

    private Task<bool> CallAsync(IBank bank, bool isCommand)
    {
        if (Call is not null)
            return Call((AkkaBank)bank, this);
        var (from, to) = NextPair();
        return isCommand ? bank.DepositAsync(to) : bank.TransferAsync(from, to);
    }

    private IEnumerable<int> Pick(int count) =>
        Enumerable.InfiniteSequence(0, 0).Select(_ => Random.Shared.Next(accounts)).Distinct().Take(count);
}
