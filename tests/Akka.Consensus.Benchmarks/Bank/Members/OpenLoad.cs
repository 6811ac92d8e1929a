using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Consensus.Locks;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>The calls that arrived or ended while the load was measured. The times are in milliseconds.</summary>
internal sealed record OpenLoadResult(int Arrived, int Succeeded, int Refused, int Failed, double SuccessP50, double RefusalP50,
    double RefusalP99, bool IsSessionLost, int InDoubt);

/// <summary>Calls that arrive at a fixed rate, whether or not the earlier ones have ended. None is repeated.</summary>
/// <remarks>It never rethrows a failure, because so many exceptions would take the processor from the system under test.</remarks>
internal sealed class OpenLoad(int callers, Func<AkkaBank, Task<OpenLoad.Outcome>> call)
{
    public static readonly Dictionary<string, OpenLoad> Rows = new()
    {
        ["locks/hot"] = new(64, bank => LockAsync(bank, "hot")),
        ["locks/new"] = new(256, bank => LockAsync(bank, $"lock-{Interlocked.Increment(ref _lastName)}")),
        ["transactions/hot"] = new(64, bank => TransferAsync(bank, Load.Rows["64/hot"])),
        ["transactions/1000"] = new(64, bank => TransferAsync(bank, Load.Rows["64/1000"])),
    };

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static long _lastName;

    public enum Outcome
    {
        Succeeded,

        /// <summary>Failed for overload, before its timeout.</summary>
        Refused,

        /// <summary>Had no effect, but could not ask for an earlier outcome of its id.</summary>
        InDoubt,

        Failed,
    }

    /// <summary>The successes per second of callers that each wait for their call.</summary>
    public async Task<int> MeasureCapacityAsync(AkkaBank bank, TimeSpan length)
    {
        var (successes, clock) = (0, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            while (clock.Elapsed < length)
            {
                if (await call(bank) == Outcome.Succeeded)
                    Interlocked.Increment(ref successes);
            }
        }));
        return (int)(successes / clock.Elapsed.TotalSeconds);
    }

    /// <summary>Measures for <paramref name="length"/>, after <paramref name="settle"/>. Returns when all calls have ended.</summary>
    public async Task<OpenLoadResult> RunAsync(AkkaBank bank, double rate, TimeSpan settle, TimeSpan length)
    {
        await using var bystander = await bank.Locks.Get("bystander").AcquireAsync(Member.Patience);
        var ends = new ConcurrentQueue<(Outcome Outcome, double Ms)>();
        var (arrived, open, clock) = (0, 0, Stopwatch.StartNew());
        await Task.Factory.StartNew(Arrive, TaskCreationOptions.LongRunning);
        while (Volatile.Read(ref open) > 0)
            await Task.Delay(100);
        var times = ends.OrderBy(end => end.Ms).ToLookup(end => end.Outcome, end => end.Ms);
        return new OpenLoadResult(arrived, times[Outcome.Succeeded].Count(), times[Outcome.Refused].Count(), times[Outcome.Failed].Count(),
            Quantile(Outcome.Succeeded, 0.5), Quantile(Outcome.Refused, 0.5), Quantile(Outcome.Refused, 0.99),
            bystander.State == LockState.Lost, times[Outcome.InDoubt].Count());

        double Quantile(Outcome of, double share) => times[of].ElementAtOrDefault((int)Math.Ceiling(share * times[of].Count()) - 1);

        bool IsMeasured(TimeSpan at) => at >= settle && at < settle + length;

        void Arrive()
        {
            for (var begun = 0L; clock.Elapsed is var now && now < settle + length;)
            {
                if (begun >= rate * now.TotalSeconds)
                {
                    Thread.Sleep(1);
                    continue;
                }

                begun++;
                arrived += IsMeasured(now) ? 1 : 0;
                _ = CallAsync(now);
            }
        }

        async Task CallAsync(TimeSpan start)
        {
            Interlocked.Increment(ref open);
            try
            {
                var (outcome, end) = (await call(bank), clock.Elapsed);
                var isLate = outcome == Outcome.Refused && end - start >= Timeout;
                if (IsMeasured(end))
                    ends.Enqueue((isLate ? Outcome.Failed : outcome, (end - start).TotalMilliseconds));
            }
            finally
            {
                Interlocked.Decrement(ref open);
            }
        }
    }

    private static async Task<Outcome> LockAsync(AkkaBank bank, string name)
    {
        var acquire = bank.Locks.Get(name).AcquireAsync(Timeout);
        await ((Task)acquire).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (acquire.Exception is { InnerException: var failure })
            return failure is ConsensusOverloadedException or TimeoutException ? Outcome.Refused : Outcome.Failed;
        await (await acquire).DisposeAsync();
        return Outcome.Succeeded;
    }

    private static async Task<Outcome> TransferAsync(AkkaBank bank, Load accounts)
    {
        var (from, to) = accounts.NextPair();
        var transfer = bank.ExecuteAsync(from, to, $"{Guid.NewGuid()}", Timeout);
        await ((Task)transfer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (transfer.Exception is { InnerException: var failure })
            return failure is ConsensusOverloadedException ? Outcome.Refused : Outcome.Failed;
        return await transfer switch
        {
            Committed => Outcome.Succeeded,
            Aborted { Kind: AbortKind.Overloaded } => Outcome.Refused,
            InDoubt { Reason: not null } => Outcome.InDoubt,
            _ => Outcome.Failed,
        };
    }
}
