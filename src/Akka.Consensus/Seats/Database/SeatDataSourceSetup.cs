using System.Data.Common;
using Akka.Actor.Setup;

namespace Akka.Consensus;

/// <summary>Lets seats take their connections from the application's data source, as a login with tokens needs.</summary>
/// <remarks>
/// Both tables of the seats are then in that database. If the application has the plugins of Akka.Persistence.Sql, they only name the
/// tables. The application disposes of the data source, after its ActorSystem has ended.
/// </remarks>
/// <param name="dataSource">A data source of Npgsql, MySqlConnector, or another supported driver.</param>
public sealed class SeatDataSourceSetup(DbDataSource dataSource) : Setup
{
    /// <summary>The application's data source.</summary>
    public DbDataSource DataSource { get; } = dataSource ?? throw new ArgumentNullException(nameof(dataSource));
}
