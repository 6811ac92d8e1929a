using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;

namespace Shop.Launcher;

/// <summary>Serves the web console as a client outside the cluster, so that it survives the crash of any replica.</summary>
internal static class ConsoleHost
{
    public static WebApplication Create(ClusterLayout layout)
    {
        // The console has no sign-in. So it is read-only, which it is outside Development, and refuses the host names of other sites.
        WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            EnvironmentName = Environments.Production,
            Args = [$"--Urls={layout.ConsoleUrl}", "--AllowedHosts=127.0.0.1;localhost"],
            ContentRootPath = AppContext.BaseDirectory,
        });
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("console", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 0)
            .WithConsensus(new ConsensusOptions { ContactPoints = [.. layout.Peers.Select(peer => $"akka.tcp://shop@{peer}")] }));

        WebApplication app = builder.Build();
        app.MapConsensusConsole(prefix: "").AllowAnonymous();
        return app;
    }
}
