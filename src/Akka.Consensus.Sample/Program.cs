using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Fencing;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Shop;
using Shop.Launcher;

if (args is ["cluster", .. var options])
{
    Environment.ExitCode = await LocalCluster.RunAsync(options);
    return;
}

if (args is [Replica.Marker, ..])
    Replica.ExitWithLauncher();

WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions
{
    Args = args,
    ContentRootPath = AppContext.BaseDirectory,
});
string database = builder.Configuration.GetConnectionString("Shop")!;
builder.Services.AddHealthChecks();
builder.Services.AddStaff();
builder.Services.AddReplicatedLocks();
builder.Services.AddAkka("shop", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithRemoting(builder.Configuration.GetSection("Remote").Get<RemoteOptions>()!)
    .WithClustering(builder.Configuration.GetSection("Cluster").Get<ClusterOptions>())
    .WithSqliteJournal(database)
    .WithConsensus(builder.Configuration.GetSection("Consensus"))
    .WithShop());
builder.Services.AddShop(await Stock.OpenAsync(database));

WebApplication app = builder.Build();
app.MapHealthChecks("/ready");
app.MapConsensusConsole(actionPolicy: Staff.Operators).RequireAuthorization();
app.MapPost("/articles/{article:alpha:maxlength(100)}/sales", async (string article, Sales sales, CancellationToken aborted) =>
{
    try
    {
        var (sold, token) = await sales.SellAsync(article, aborted);
        return Results.Ok(new { sold, token = token.Value });
    }
    catch (Exception failure) when (failure is TimeoutException or StaleTokenException or OperationCanceledException)
    {
        return Results.Problem(failure.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
});
app.MapPost("/tickets", (IRequiredActor<Tickets> tickets) => AskAsync(tickets.ActorRef, "next"));
app.MapPost("/carts/{customer:alpha}", (string customer, IRequiredActor<Cart> carts) => AskAsync(carts.ActorRef, customer));
app.MapPost("/deliveries", (Goods goods, Orders orders, HttpContext http) => orders.DeliverAsync(goods, http));
app.MapPost("/customers/{customer:alpha:maxlength(50)}/deposits",
    (string customer, Deposit deposit, Orders orders, HttpContext http) => orders.DepositAsync(customer, deposit, http));
app.MapPost("/customers/{customer:alpha:maxlength(50)}/orders",
    (string customer, Goods goods, Orders orders, HttpContext http) => orders.PlaceAsync(customer, goods, http));
await app.RunAsync();

// Akka may drop a message while a singleton or a shard moves. These requests are not idempotent, so the caller decides about a retry.
static async Task<IResult> AskAsync(IActorRef actor, string message)
{
    try
    {
        return Results.Ok(await actor.Ask<long>(message, TimeSpan.FromSeconds(10)));
    }
    catch (AskTimeoutException unanswered)
    {
        return Results.Problem(unanswered.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
