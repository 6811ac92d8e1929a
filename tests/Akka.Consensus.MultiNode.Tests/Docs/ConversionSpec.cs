using System.Text.Json;
using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;
using Xunit.Abstractions;
using static Manual.Inventory;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>
/// The classes of docs/guides/converting-an-actor.md on two processes, which are replaced one by one under traffic. This process has the
/// voter, the callers and the projection.
/// </summary>
[Trait("Tier", "gate")]
public sealed class ConversionSpec(PostgresServer server, ITestOutputHelper output) : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private const int CommandsPerSnapshot = 100;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-test-");
    private readonly string _connection = server.ConnectionTo(server.CreateDatabase());
    private readonly int _port = FreePorts.Take(1);
    private readonly Dictionary<InventoryNode, LoggedProcess> _processes = [];
    private readonly List<InventoryNode> _running = [];
    private readonly Dictionary<ProductCaller, int> _moved = [];
    private ProductCaller[] _callers = [];
    private IHost _host = null!;

    private ActorSystem Sys => _host.Services.GetRequiredService<ActorSystem>();

    private IActorRef Products => ActorRegistry.For(Sys).Get<Stock>();

    public async Task InitializeAsync()
    {
        _host = new InventoryNode(InventoryRelease.Former, _port, _port, _connection)
            .Build(new ConsensusOptions { Name = "voter", Voters = 1, BootstrapNodes = ["voter"], DataDirectory = _folder.FullName });
        await _host.StartAsync();

        // The plugins create their tables for the first actor that recovers.
        await Sys.ActorOf(Props.Create<Product>("unused")).Ask<OutOfStock>(new Adjust(-1), Patience);
    }

    public async Task DisposeAsync()
    {
        foreach (var process in _processes.Values)
        {
            output.WriteLine($"{process}");
            await process.DisposeAsync();
        }

        await LocalGroup.AbortAsync(Sys);
        _host.Dispose();

        // The shutdown of an aborted system continues in the background, and may write a session file to the former path.
        _folder.MoveTo($"{_folder}-ended");
        _folder.Delete(recursive: true);
    }

    [Fact(DisplayName = "The guide's actor should accept and number each command through its deployments and their rollbacks")]
    public async Task A_conversion_should_refuse_and_lose_no_command()
    {
        await Task.WhenAll(StartAsync(InventoryRelease.Former), StartAsync(InventoryRelease.Former));
        _callers = [.. "abcd".Select(id => new ProductCaller(Products, $"{id}"))];

        // Shards that are allocated one after the other are spread over both nodes.
        foreach (var caller in _callers)
            await caller.FindPortAsync();
        Array.ForEach(_callers, caller => caller.Start());
        await ServeAsync(CommandsPerSnapshot);

        await DeployAsync(InventoryRelease.First);
        await ServeAsync(CommandsPerSnapshot);
        await DeployAsync(InventoryRelease.Former);

        // The shortest way to the end of the second deployment. No product moves from that release to the former class.
        await ReplaceAsync(_running[0], InventoryRelease.First);
        await ReplaceAsync(_running[0], InventoryRelease.Second);
        await ReplaceAsync(_running[0], InventoryRelease.Second);
        await MoveAsync();
        await ReplaceAsync(_running[^1], InventoryRelease.First);
        await MoveAsync();

        await Task.WhenAll(_callers.Select(caller => caller.StopAsync()));
        await AssertCountsAsync();
    }

    private async Task StartAsync(InventoryRelease release)
    {
        var node = new InventoryNode(release, FreePorts.Take(1), _port, _connection);

        // These short-lived processes share few cores, so they neither profile their code nor spin.
        var process = LoggedProcess.Start("env", "DOTNET_TieredPGO=0", "DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0",
            "dotnet", GetType().Assembly.Location, InventoryNode.Command, JsonSerializer.Serialize(node));
        _processes.Add(node, process);
        _running.Add(node);
        await process.SaidAsync(InventoryNode.Ready);
    }

    private async Task DeployAsync(InventoryRelease release)
    {
        foreach (var node in _running.ToList())
            await ReplaceAsync(node, release);
    }

    private async Task ReplaceAsync(InventoryNode leaving, InventoryRelease release)
    {
        output.WriteLine($"{DateTime.UtcNow:T} {release} replaces {leaving.Release} at port {leaving.Port}.");
        await StartAsync(release);

        // Akka drops a message that reaches a region during the hand-off of its shard, whatever the entity's class. So the callers of
        // the products that move wait, and the others continue.
        var moving = await CallersAtAsync(leaving);
        await Task.WhenAll(moving.Select(caller => caller.StopAsync()));
        await _processes[leaving].WriteLineAsync("leave");
        Assert.Equal(0, await _processes[leaving].EndAsync());
        _running.Remove(leaving);
        moving.ForEach(caller => caller.Start());

        // Each node serves products, so both classes do in the middle of a deployment.
        await ServeAsync(1);
        foreach (var node in _running)
            Assert.NotEmpty(await CallersAtAsync(node));
    }

    private async Task<List<ProductCaller>> CallersAtAsync(InventoryNode node)
    {
        var ports = await Task.WhenAll(_callers.Select(caller => caller.FindPortAsync()));
        return [.. _callers.Where((_, index) => ports[index] == node.Port)];
    }

    private Task ServeAsync(int commands) => Task.WhenAll(_callers.Select(caller => caller.UntilAcceptedAsync(caller.Accepted + commands)));

    private async Task MoveAsync()
    {
        var serving = ServeAsync(CommandsPerSnapshot);
        foreach (var (from, to) in _callers.SelectMany((from, index) => _callers.Skip(index + 1).Select(to => (from, to))))
        {
            var move = AtomicCommit.Get(Sys).Begin();
            move.EnlistEntity(Products, from.Id, new Move(-1));
            move.EnlistEntity(Products, to.Id, new Move(1));
            Assert.IsType<Committed>(await move.ExecuteAsync(Patience));
            _moved[from] = _moved.GetValueOrDefault(from) - 1;
            _moved[to] = _moved.GetValueOrDefault(to) + 1;
        }

        await serving;

        // The second burst begins after the commits, so it waits until its product has stored them.
        await ServeAsync(2 * ProductCaller.Burst);
    }

    private async Task AssertCountsAsync()
    {
        var projected = new Dictionary<string, int>();
        await ProjectAsync(Sys, Offset.NoOffset(), (product, quantity, _) =>
        {
            projected[product] = projected.GetValueOrDefault(product) + quantity;
            return Task.CompletedTask;
        }).WaitAsync(Patience);

        foreach (var caller in _callers)
        {
            var count = caller.Accepted + _moved[caller];
            Assert.Equal(count, projected[$"product-{caller.Id}"]);
            Assert.IsType<OutOfStock>(await caller.AskAsync(new Adjust(-count - 1)));
            Assert.Equal(new Adjusted(caller.Accepted + 1, -count), await caller.AskAsync(new Adjust(-count)));
        }
    }
}
