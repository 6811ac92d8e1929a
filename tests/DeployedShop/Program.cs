using Akka.Actor;
using Akka.Hosting;
using Manual;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning).AddSimpleConsole(console =>
    (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "));
builder.Configuration["Consensus:InDatabase"] = "true";
Samples.InDatabase(builder.Services, builder.Configuration);
var app = builder.Build();
Samples.AddVisitCounter(app.Services.GetRequiredService<AkkaConfigurationBuilder>()
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()));
app.MapHealthChecks("/ready");
app.MapGet("/live", () => "ok");
app.MapPost("/count", (IRequiredActor<Samples.VisitCounter> counter) => counter.ActorRef.Ask<long>("visit", TimeSpan.FromSeconds(5)));
await app.RunAsync();
