using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus;
using Akka.Consensus.Fencing;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Shop;

WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions
{
    Args = args,
    ContentRootPath = AppContext.BaseDirectory,
});
builder.Services.AddSingleton(await Stock.OpenAsync(builder.Configuration.GetConnectionString("Shop")!));
builder.Services.AddHealthChecks();
builder.Services.AddReplicatedLocks();
builder.Services.AddAkka("shop", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithRemoting(builder.Configuration.GetSection("Remote").Get<RemoteOptions>()!)
    .WithClustering(builder.Configuration.GetSection("Cluster").Get<ClusterOptions>())
    .WithConsensus(builder.Configuration.GetSection("Consensus"))
    .WithConsensusDowning()
    .WithConsensusLease()
    .WithConsensusHealthChecks()
    .WithSingleton<Tickets>("tickets", Props.Create<Tickets>(),
        new ClusterSingletonOptions { LeaseImplementation = new ConsensusLeaseOption(), LogSingletonIdentificationFailure = false })
    .WithShardRegion<Cart>("carts", _ => Props.Create<Cart>(), HashCodeMessageExtractor.Create(10, customer => customer as string),
        new ShardOptions { LeaseImplementation = new ConsensusLeaseOption(), StateStoreMode = StateStoreMode.DData }));
builder.Services.AddLockedWorker<SalesReport>("sales-report");

WebApplication app = builder.Build();
TimeSpan timeout = TimeSpan.FromSeconds(20);
app.MapHealthChecks("/ready");
app.MapPost("/articles/{article:alpha:maxlength(100)}/sales", async (string article, IReplicatedLocks locks, Stock stock,
    CancellationToken aborted) =>
{
    try
    {
        await using LockHandle held = await locks.Get($"articles/{article}").AcquireAsync(timeout, aborted);
        long sold = await stock.SoldAsync(article, held.Token, held.Lost) + 1;
        await stock.SetSoldAsync(article, sold, held.Token, held.Lost);
        return Results.Ok(new { sold, token = held.Token.Value });
    }
    catch (Exception failure) when (failure is TimeoutException or StaleTokenException or OperationCanceledException)
    {
        return Results.Problem(failure.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
});
app.MapPost("/tickets", (IRequiredActor<Tickets> tickets) => tickets.ActorRef.Ask<long>("next", timeout));
app.MapPost("/carts/{customer:alpha}", (string customer, IRequiredActor<Cart> carts) => carts.ActorRef.Ask<long>(customer, timeout));
await app.RunAsync();
