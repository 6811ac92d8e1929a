using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.TestKit;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Shop;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>The shop's own code and its real SQL, in virtual time.</summary>
public sealed class SimulatedShopSpec : IDisposable
{
    private readonly string _database = $"Data Source={Guid.NewGuid()};Mode=Memory;Cache=Shared";

    // An in-memory database lives as long as one connection does.
    private readonly SqliteConnection _keeper;

    public SimulatedShopSpec() => (_keeper = new SqliteConnection(_database)).Open();

    public void Dispose() => _keeper.Dispose();

    [Fact(DisplayName = "The sales report should move to another replica when its replica loses the lock")]
    public void The_report_should_move() => ConsensusSimulation.Run(async sim =>
    {
        var (a, b) = (new SlowStock(sim, await EmptyAsync()), new SlowStock(sim, await EmptyAsync()));
        sim.Process("a").RunHost(services => services.AddShop(a));
        await sim.UntilAsync("a reports", () => a.Reports == 1);
        sim.Process("b").RunHost(services => services.AddShop(b));

        sim.Process("a").Isolate();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(150));

        Assert.Equal((1, 3), (a.Reports, b.Reports));
    });

    [Fact(DisplayName = "After faults, exactly one replica should run the sales report")]
    public void One_replica_should_report() => ConsensusSimulation.Explore(new SimulationOptions { Seeds = 10 }, async sim =>
    {
        var stock = new SlowStock(sim, await EmptyAsync());
        foreach (var name in (string[])["a", "b", "c"])
            sim.Process(name).RunHost(services => services.AddShop(stock));
        sim.Sometimes("the worker loses its lock", () => sim.Losses > 0);
        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(40));
        sim.Heal();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(30));

        var before = stock.Reports;
        await sim.UntilAsync("a report", () => stock.Reports > before);
        await sim.AdvanceAsync(TimeSpan.FromSeconds(65));

        Assert.Equal(before + 2, stock.Reports);
    });

    [Fact(DisplayName = "Under faults, no sale should be overwritten")]
    public void No_sale_should_be_overwritten() => ConsensusSimulation.Explore(new SimulationOptions { Seeds = 20 }, async sim =>
    {
        var stock = new SlowStock(sim, await EmptyAsync());
        var refused = 0;
        foreach (var name in (string[])["a", "b", "c"])
        {
            sim.Process(name).Run(async process =>
            {
                for (var sales = ServicesOf(process, stock).GetRequiredService<Sales>(); ; await Task.Delay(Pause, process.Time))
                {
                    try
                    {
                        await sales.SellAsync("apple", process.Stopping);
                    }
                    catch (Exception failure) when (failure is TimeoutException or StaleTokenException or OperationCanceledException)
                    {
                        refused++;
                    }
                }
            });
        }

        sim.Always("each sale has a number of its own", () => stock.Written.Count == 0 || stock.Written[^1] == stock.Written.Count);
        sim.Sometimes("a sale is refused", () => refused > 0);
        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(40));
        var sold = stock.Written.Count;
        await sim.HealAndAwaitAsync("another sale", () => stock.Written.Count > sold);
    });

    private static TimeSpan Pause => TimeSpan.FromMilliseconds(300);

    private static ServiceProvider ServicesOf(SimulatedProcess process, Stock stock) =>
        new ServiceCollection().AddLogging().AddShop(stock).AddSimulatedConsensus(process).BuildServiceProvider();

    /// <summary>SQLite's asynchronous methods complete at once, so they do not leave the simulation.</summary>
    private Task<Stock> EmptyAsync()
    {
        using var drop = new SqliteCommand($"DROP TABLE IF EXISTS sales; DROP TABLE IF EXISTS {SqlFencingGuard.DefaultTable}", _keeper);
        drop.ExecuteNonQuery();
        return Stock.OpenAsync(_database);
    }

    /// <summary>Lets each statement take time on its way.</summary>
    private sealed class SlowStock(ConsensusSimulation sim, Stock real) : Stock("")
    {
        private readonly SimulatedResource _way = sim.Resource("stock");

        public List<long> Written { get; } = [];

        public int Reports { get; private set; }

        // A statement that is on its way cannot be cancelled.
        public override Task<long> SoldAsync(string article, FencingToken token, CancellationToken lost) =>
            _way.CallAsync("read", () => real.SoldAsync(article, token, CancellationToken.None)).Unwrap();

        public override Task SetSoldAsync(string article, long sold, FencingToken token, CancellationToken lost) =>
            _way.CallAsync($"write {sold}", async () =>
            {
                await real.SetSoldAsync(article, sold, token, CancellationToken.None);
                Written.Add(sold);
            }).Unwrap();

        public override Task<long> TotalAsync(CancellationToken cancellationToken)
        {
            Reports++;
            return _way.CallAsync("total", () => real.TotalAsync(CancellationToken.None)).Unwrap();
        }
    }
}
