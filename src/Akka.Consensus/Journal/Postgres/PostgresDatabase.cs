using System.Data.Common;
using System.Globalization;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>The connection settings of a voter's PostgreSQL database. Immutable.</summary>
/// <remarks>
/// Npgsql is loaded by name when it is needed, and used only through ADO.NET's base classes. So only applications with a
/// journal in PostgreSQL need to reference it, in a version of their choice.
/// </remarks>
internal sealed class PostgresDatabase
{
    // A machine that loses power in the middle of a batch leaves a transaction open. By default the server would keep its locks for two
    // hours, and the voter could not start again. CommitWatch needs the server's warnings.
    private const string JournalOptions = "-c synchronous_commit=on -c idle_in_transaction_session_timeout=20s "
        + "-c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=4 -c client_min_messages=warning";

    private readonly DbProviderFactory _npgsql;
    private readonly DbConnectionStringBuilder _given;

    private PostgresDatabase(DbProviderFactory npgsql, DbConnectionStringBuilder given)
    {
        _npgsql = npgsql;
        _given = given;
        Name = string.Create(CultureInfo.InvariantCulture, $"{given["Host"]}:{given["Port"]}/{given["Database"]}");
    }

    /// <summary>The database's name for messages: host, port and database, without a password.</summary>
    public string Name { get; }

    /// <summary>The journal plugin's connection string. It turns on <c>synchronous_commit</c>, whatever the server's default is.</summary>
    /// <remarks>A table keeps its connection until that fails. A pool would return it, although it leads to a former primary.</remarks>
    public string JournalConnectionString => With(c =>
    {
        c["Pooling"] = false;
        c["Options"] = $"{c["Options"]} {JournalOptions}".TrimStart();
    });

    /// <summary>Parses a connection string.</summary>
    /// <param name="connectionString">The connection string.</param>
    /// <param name="key">The setting that it comes from, for messages.</param>
    /// <exception cref="ConsensusConfigurationException">The connection string is invalid, or Npgsql is missing.</exception>
    public static PostgresDatabase Parse(string connectionString, string key = "akka.consensus.journal.connection-string")
    {
        var type = Type.GetType("Npgsql.NpgsqlFactory, Npgsql");
        if (type?.GetField("Instance")?.GetValue(null) is not DbProviderFactory npgsql)
        {
            throw new ConsensusConfigurationException(
                "akka.consensus.journal.store is postgresql, but Npgsql is missing. Reference the package Npgsql in your application.");
        }

        var given = npgsql.CreateConnectionStringBuilder()!;
        try
        {
            given.ConnectionString = connectionString;
        }
        catch (Exception unreadable) when (unreadable is ArgumentException or FormatException)
        {
            // Npgsql's message is left out, because it may quote a password.
            throw new ConsensusConfigurationException($"{key} cannot be parsed by Npgsql.");
        }

        if (given["Host"] is not string { Length: > 0 } || given["Database"] is not string { Length: > 0 })
            throw new ConsensusConfigurationException($"{key} must name a Host and a Database.");
        if (given["Host"].ToString()!.Contains(',', StringComparison.Ordinal))
        {
            throw new ConsensusConfigurationException(
                $"{key} names several hosts. Name only one, because a failover to another server can lose votes.");
        }

        return new PostgresDatabase(npgsql, given);
    }

    /// <summary>Opens an unpooled connection.</summary>
    /// <param name="application">The application name, as shown in the server's system tables.</param>
    /// <param name="patience">
    /// The timeout for connecting, and for each command, in seconds; null for the connection string's values.
    /// </param>
    /// <exception cref="DbException">The connection cannot be opened.</exception>
    public DbConnection Open(string application, int? patience = null) => Connect(With(c =>
    {
        c["Pooling"] = false;
        c["Application Name"] = application;
        if (patience is not null)
            c["Timeout"] = c["Command Timeout"] = patience;
    }));

    /// <summary>Opens a connection with the journal plugin's connection string.</summary>
    /// <exception cref="DbException">The connection cannot be opened.</exception>
    public DbConnection OpenJournal() => Connect(JournalConnectionString);

    private DbConnection Connect(string connectionString)
    {
        var connection = _npgsql.CreateConnection()!;
        connection.ConnectionString = connectionString;
        try
        {
            using var outside = AmbientTransaction.Suppress();
            connection.Open();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private string With(Action<DbConnectionStringBuilder> change)
    {
        var builder = _npgsql.CreateConnectionStringBuilder()!;
        builder.ConnectionString = _given.ConnectionString;
        change(builder);
        return builder.ConnectionString;
    }
}
