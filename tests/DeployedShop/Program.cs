using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using DeployedShop;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning).AddSimpleConsole(console =>
    (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "));
Manual.Samples.InDatabase(builder.Services, builder.Configuration);
var app = builder.Build();
app.Services.GetRequiredService<AkkaConfigurationBuilder>().ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithSingleton<Counter>("counter", Props.Create<Counter>());
app.MapHealthChecks("/ready");
app.MapGet("/live", () => "ok");
app.MapPost("/count", (IRequiredActor<Counter> counter) => counter.ActorRef.Ask<long>(Counter.Increment, TimeSpan.FromSeconds(5)));
await app.RunAsync();
