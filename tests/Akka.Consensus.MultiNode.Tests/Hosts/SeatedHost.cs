using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>The only replica of a group with seats. It takes a lock, and then ends its process in the given way.</summary>
internal static class SeatedHost
{
    public const string Command = "seated";
    public const string Locked = "got a lock";
    public const string LockedAtExit = "got a lock in a handler of ProcessExit";

    public enum End
    {
        Exit,
        ExitWithHandler,
        AkkaExitsClr,
        UnhandledException,
    }

    public static async Task RunAsync(string folder, End end, bool startsConcurrently)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddReplicatedLocks().AddAkka("shop", akka => akka
            .WithRemoting("127.0.0.1", 0).WithClustering()
            .WithSqlPersistence($"Data Source={folder}/shop.db", "SQLite.MS")
            .AddHocon($"akka.coordinated-shutdown.exit-clr = {(end == End.AkkaExitsClr ? "on" : "off")}", HoconAddMode.Prepend)
            .WithConsensus(new ConsensusOptions
            {
                // No test can wait for the takeover, and a new data directory has no proof of the predecessor's exit.
                InDatabase = true,
                TakeoverWait = TimeSpan.FromHours(1),
                DataDirectory = Path.Combine(folder, Guid.NewGuid().ToString("N")),
            }));

        // The host then throws all failures together, with that of a service which the stop has cancelled.
        if (startsConcurrently)
            builder.Services.Configure<HostOptions>(options => options.ServicesStartConcurrently = true).AddHostedService<Cancellable>();
        var host = builder.Build();
        await host.StartAsync();
        var locks = host.Services.GetRequiredService<IReplicatedLocks>();
        await LockAsync(Locked);

        if (end == End.ExitWithHandler)
            AppDomain.CurrentDomain.ProcessExit += (_, _) => LockAsync(LockedAtExit).Wait();
        if (end == End.AkkaExitsClr)
            _ = CoordinatedShutdown.Get(host.Services.GetRequiredService<ActorSystem>()).Run(CoordinatedShutdown.UnknownReason.Instance);
        else if (end == End.UnhandledException)
            new Thread(() => throw new InvalidOperationException("The application has a bug.")).Start();
        else
            Environment.Exit(1);
        await Task.Delay(Timeout.Infinite);

        async Task LockAsync(string report)
        {
            await (await locks.Get("a").AcquireAsync(Patience)).DisposeAsync();
            await Console.Out.WriteLineAsync(report);
        }
    }

    private sealed class Cancellable : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
