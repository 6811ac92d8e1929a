using Akka.Configuration;
using Akka.Persistence.Sql;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The plugins of Akka.Persistence.Sql.</summary>
internal static class SqlPlugins
{
    /// <summary>The configuration of an application whose default plugins use a database.</summary>
    public static Config For(string provider, string connection) => ConfigurationFactory.ParseString($$"""
        akka.remote.dot-netty.tcp.hostname = 127.0.0.1
        akka.persistence {
          journal.plugin = "akka.persistence.journal.sql"
          journal.sql { provider-name = "{{provider}}", connection-string = {{Quoted(connection)}}, circuit-breaker.reset-timeout = 1h }
          snapshot-store.plugin = "akka.persistence.snapshot-store.sql"
          snapshot-store.sql { provider-name = "{{provider}}", connection-string = {{Quoted(connection)}} }
        }
        """).WithFallback(SqlPersistence.DefaultConfiguration);
}
