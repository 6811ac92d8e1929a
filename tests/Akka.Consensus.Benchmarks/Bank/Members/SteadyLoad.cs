using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>A member's outcomes since its previous sample, its heap after the last full collection, and its resident memory.</summary>
internal sealed record Sample(Dictionary<string, int> Outcomes, long HeapBytes, long ResidentBytes);

/// <summary>Callers that make one transfer after the other until they are stopped, whatever the outcomes.</summary>
internal sealed partial class SteadyLoad
{
    private readonly ConcurrentDictionary<string, int> _outcomes = new();
    private readonly Task _callers;
    private volatile bool _isOver;

    public SteadyLoad(AkkaBank bank, Load load, int member) =>
        _callers = Task.WhenAll(Enumerable.Range(0, load.CallersIn(member)).Select(_ => Task.Run(() => CallAsync(bank, load))));

    public Sample TakeSample()
    {
        var full = GC.GetGCMemoryInfo(GCKind.FullBlocking);
        return new Sample(_outcomes.Keys.ToDictionary(kind => kind, kind => _outcomes.TryRemove(kind, out var count) ? count : 0),
            full.HeapSizeBytes - full.FragmentedBytes, Environment.WorkingSet);
    }

    public async Task<Sample> EndAsync()
    {
        _isOver = true;
        await _callers;
        return TakeSample();
    }

    /// <summary>Words with digits are ids, times and addresses, which would make each failure a kind of its own.</summary>
    [GeneratedRegex(@"\S*\d\S*")]
    private static partial Regex Detail();

    private static async Task<string> TransferAsync(AkkaBank bank, Load load)
    {
        try
        {
            var (from, to) = load.NextPair();
            return await bank.ExecuteAsync(from, to, $"{Guid.NewGuid():n}", AkkaBank.CommitTimeout) switch
            {
                Committed => nameof(Committed),
                Aborted aborted => $"{aborted.Kind} ({Detail().Replace($"{aborted.Reason}", "#")})",
                var other => $"{other.GetType().Name} ({Detail().Replace($"{(other as InDoubt)?.Reason}", "#")})",
            };
        }
        catch (Exception failure)
        {
            return failure.GetType().Name;
        }
    }

    private async Task CallAsync(AkkaBank bank, Load load)
    {
        while (!_isOver)
        {
            var outcome = await TransferAsync(bank, load);
            _outcomes.AddOrUpdate(outcome, 1, (_, count) => count + 1);

            // Calls that fail immediately would take the processor from the recovery.
            if (outcome != nameof(Committed))
                await Task.Delay(10);
        }
    }
}
