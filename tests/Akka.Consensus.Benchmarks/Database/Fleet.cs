using System.Diagnostics;
using System.Text.Json;
using Akka.Consensus.Core.MultiPaxos;
using Npgsql;

namespace Akka.Consensus.Benchmarks.Database;

/// <summary>Processes of <see cref="Replica"/> on a new database. Disposing it kills them, and drops the database.</summary>
internal sealed class Fleet : IDisposable
{
    public const int Voters = 3;

    private static readonly int MostNodes = Voters + new GroupSettings().MaxLearners;

    private readonly List<Process> _replicas = [];
    private readonly string _database = $"benchmark_{Guid.NewGuid():N}";
    private readonly LockKind _kind;
    private readonly string _server;
    private readonly string _connection;

    /// <param name="kind">What the replicas lock with.</param>
    /// <param name="server">The connection string of any database on the server.</param>
    /// <param name="proxy">What the replicas connect to; null for the server itself.</param>
    public Fleet(LockKind kind, string server, DelayingProxy? proxy = null)
    {
        (_kind, _server) = (kind, server);
        var own = new NpgsqlConnectionStringBuilder(server) { Database = _database };
        Execute(server, $"CREATE DATABASE {_database}");
        if (kind == LockKind.Row)
            Execute(own.ConnectionString, LeaseRow.Table);
        if (proxy is not null)
            (own.Host, own.Port) = ("127.0.0.1", proxy.Port);
        _connection = own.ConnectionString;
    }

    /// <summary>The processor time of an average replica so far.</summary>
    public double ProcessorSeconds => _replicas.Average(replica => replica.TotalProcessorTime.TotalSeconds);

    /// <summary>The resident memory of an average replica.</summary>
    public double Mebibytes => _replicas.Average(replica =>
    {
        replica.Refresh();
        return replica.WorkingSet64 / (1024.0 * 1024);
    });

    /// <summary>Starts replicas until there are so many, and waits until each has had a lock.</summary>
    public async Task GrowToAsync(int count, CancellationToken stop)
    {
        var running = _replicas.Count;
        while (_replicas.Count < count)
        {
            _replicas.Add(Process.Start(new ProcessStartInfo(Environment.ProcessPath!, [Replica.Command, $"{_kind}"])
            {
                Environment = { [Replica.Variable] = _connection },
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!);
        }

        foreach (var replica in _replicas[running..])
            await ReadAsync(replica, stop);
    }

    /// <summary>Runs callers in the newest replica, which does not lead.</summary>
    public async Task<Timing> MeasureAsync(Callers callers, CancellationToken stop)
    {
        var request = callers with { Nodes = Math.Min(_replicas.Count, MostNodes) };
        await _replicas[^1].StandardInput.WriteLineAsync(JsonSerializer.Serialize(request));
        return JsonSerializer.Deserialize<Timing>(await ReadAsync(_replicas[^1], stop))!;
    }

    public void Dispose()
    {
        _replicas.ForEach(replica => replica.Kill());
        foreach (var replica in _replicas)
        {
            replica.WaitForExit();
            replica.Dispose();
        }

        Execute(_server, $"DROP DATABASE {_database} WITH (FORCE)");
    }

    private static async Task<string> ReadAsync(Process replica, CancellationToken stop) =>
        await replica.StandardOutput.ReadLineAsync(stop) ?? throw new InvalidOperationException("A replica has exited. See its log above.");

    private static void Execute(string connection, string sql)
    {
        using var source = NpgsqlDataSource.Create(connection);
        using var command = source.CreateCommand(sql);
        command.ExecuteNonQuery();
    }
}
