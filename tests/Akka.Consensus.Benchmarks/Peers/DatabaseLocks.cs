using Akka.Cluster.Hosting;
using Akka.Consensus.Cli.Lab.Bench;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Medallion.Threading.Postgres;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Applications with a PostgreSQL database, which take their locks from embedded voters or from that database.</summary>
/// <param name="store">One of <see cref="Stores"/>.</param>
internal sealed class DatabaseLocks(string store) : Applications(Kind, store)
{
    public const string Kind = "database-locks";

    /// <summary>The environment variable with the connection string.</summary>
    public const string Variable = "AKKA_CONSENSUS_BENCHMARK_DATABASE";

    private const string Seats = "seats";
    private const string Advisory = "DistributedLock";

    public static string[] Stores { get; } = ["file", Seats, Advisory];

    /// <summary>In seconds. On two cores, the JIT compiler works on the SQL plugin for about 40 s, and slows each call fivefold.</summary>
    public int FirstWarmUp => store == Seats ? 45 : 15;

    /// <summary>Runs as one of the applications.</summary>
    public static Task RunAsync(string store, Place place)
    {
        var connection = Environment.GetEnvironmentVariable(Variable)!;
        return store == Advisory ? RunAdvisoryAsync(connection, place) : RunVoterAsync(store, connection, place);
    }

    private static Task RunVoterAsync(string store, string connection, Place place)
    {
        // Each run has a group of its own, because the database keeps those of the earlier runs.
        var options = new ConsensusOptions { Group = Path.GetFileName(Path.GetDirectoryName(place.Folder)), DataDirectory = place.Folder };
        if (store == Seats)
        {
            (options.InDatabase, options.AllowPlaintext) = (true, true);
        }
        else
        {
            (options.Name, options.Peers) = ($"shop-{place.Index}", [.. Indexes.Select(i => $"{Host}:{place.FirstPort + i}")]);
            options.BootstrapNodes = [.. Indexes.Select(i => $"shop-{i}")];
        }

        var builder = CreateBuilder();
        builder.Services.AddReplicatedLocks().AddAkka("shop", akka => akka
            .WithRemoting(Host, place.FirstPort + place.Index)
            .WithClustering()
            .WithSqlPersistence(connection, "PostgreSQL")
            .WithConsensus(options)
            .WithConsensusClustering());
        var app = builder.Build();
        return ServeAsync(app, place, LeadsAsync,
            load => PairBench.MeasureAsync(Locks(), load.Clients, load.ToExtent(), load.Hot, CancellationToken.None));

        IReplicatedLocks Locks() => app.Services.GetRequiredService<IReplicatedLocks>();

        async Task<bool> LeadsAsync() =>
            await Locks().GetStatusAsync() is { ToleratedFailures: 1 } status
            && status.Leader == Consensus.Get(app.Services.GetRequiredService<Actor.ActorSystem>()).Settings.NodeId.Value;
    }

    private static Task RunAdvisoryAsync(string connection, Place place)
    {
        return ServeAsync(CreateBuilder().Build(), place, () => Task.FromResult(place.Index == 0), load => PairBench.MeasureAsync(
            [.. Enumerable.Range(0, load.Clients).Select(PairOf)], load.ToExtent(), hot: false, CancellationToken.None));

        Func<Task> PairOf(int client)
        {
            var wanted = new PostgresDistributedLock(new PostgresAdvisoryLockKey(client), connection);
            return async () => await (await wanted.AcquireAsync()).DisposeAsync();
        }
    }
}
