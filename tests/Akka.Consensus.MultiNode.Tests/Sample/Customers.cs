using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Consensus.Checkers;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>Buys at every replica without a break: one article that all want, and one for each replica.</summary>
internal sealed class Customers
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentQueue<(string Article, int Replica, Operation<Sale> Sale)> _sales = new();
    private readonly Replicas _replicas;
    private readonly Task _buying;
    private volatile bool _isOver;
    private volatile int _excused = -1;

    public Customers(Replicas replicas)
    {
        _replicas = replicas;
        _buying = Task.WhenAll(Enumerable.Range(0, Replicas.Count).SelectMany(replica =>
            new[] { BuyAsync(2 * replica, replica, "all"), BuyAsync(2 * replica + 1, replica, $"{"abc"[replica]}") }));
    }

    /// <summary>The answers with an error status, and the missing answers of replicas that were not excused.</summary>
    public ConcurrentQueue<string> Failures { get; } = new();

    public int Sales => _sales.Count;

    /// <summary>The longest time in which no replica sold anything.</summary>
    public TimeSpan LongestStall => _sales.Select(s => s.Sale.Return).Order().ToList() is var ends && ends.Count > 1
        ? TimeSpan.FromTicks(ends.Zip(ends.Skip(1), (before, after) => after - before).Max())
        : TimeSpan.Zero;

    /// <summary>From now on this replica, and no other, may leave a customer without an answer.</summary>
    public void Excuse(int replica) => _excused = replica;

    /// <summary>Waits until each of these replicas has sold the article that all want, to a customer who came after this call.</summary>
    public Task UntilServedAsync(params IEnumerable<int> replicas)
    {
        var now = _clock.Elapsed.Ticks;
        return UntilAsync(() => !replicas.Except(_sales.Where(s => s.Article == "all" && s.Sale.Call > now).Select(s => s.Replica)).Any(),
            () => string.Join('\n', Failures.TakeLast(5)));
    }

    /// <summary>Stops buying, and checks that no sale was overwritten and no token went back.</summary>
    public async Task StopAndJudgeAsync()
    {
        _isOver = true;
        await _buying;
        Assert.All(_sales.GroupBy(s => s.Article, s => s.Sale),
            sales => Assert.Equal(Verdict.Legal, LinearizabilityChecker.Check(new Rising(), [.. sales]).Verdict));
    }

    private async Task BuyAsync(int customer, int replica, string article)
    {
        // A steady load that leaves the processor to the replicas.
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await pace.WaitForNextTickAsync() && !_isOver)
        {
            var (call, wasExcused) = (_clock.Elapsed.Ticks, _excused == replica);
            try
            {
                using var answer = await _replicas.Http.PostAsync(_replicas.UriOf(replica, $"articles/{article}/sales"), content: null);
                if (answer.IsSuccessStatusCode)
                {
                    var sale = await answer.Content.ReadFromJsonAsync<Sale>();
                    _sales.Enqueue((article, replica, new Operation<Sale>(customer, sale, call, _clock.Elapsed.Ticks)));
                }
                else
                {
                    Failures.Enqueue($"replica {replica}: {answer.StatusCode} {await answer.Content.ReadAsStringAsync()}");
                }
            }
            catch (Exception down) when (down is HttpRequestException or TaskCanceledException)
            {
                // Whether the replica has made this sale is unknown, and the model allows both.
                if (!wasExcused && _excused != replica)
                    Failures.Enqueue($"replica {replica}: {down.Message}");
            }
        }
    }

    private readonly record struct Sale(long Sold, long Token);

    /// <summary>Each sale has a higher count and a higher token than the one before.</summary>
    private sealed class Rising : IModel<Sale, Sale>
    {
        public Sale Initial => default;

        public bool TryApply(Sale state, Sale operation, out Sale next) =>
            (next = operation).Sold > state.Sold && operation.Token > state.Token;
    }
}
