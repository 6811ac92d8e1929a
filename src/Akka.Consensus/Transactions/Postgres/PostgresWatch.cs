using System.Data.Common;
using Akka.Actor;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>Checks the database of a <see cref="PostgresParticipant"/>, whose prepared transactions are its votes.</summary>
internal sealed class PostgresWatch(ActorSystem system, DbDataSource source, string participant, CancellationToken stopping)
    : DatabaseWatch(system, $"The database of the participant {participant}",
        new DurabilityCheck(new PostgresDialect { IsPrepared = true }, Consensus.Get(system).Settings.Journal.AssumeDurable))
{
    protected override bool IsClosed => stopping.IsCancellationRequested;

    protected override T Use<T>(Func<DbConnection, T> use)
    {
        using var timed = new TimedConnection();
        timed.Open(() => source.OpenConnectionAsync(stopping).AsTask().GetAwaiter().GetResult(), open => (DbConnection)open);
        return timed.Run(TimedConnection.LongestCall, use);
    }

    /// <summary>Each participant counts its start there, before it prepares anything.</summary>
    protected override bool HasBeenUsed(DbConnection connection) =>
        connection.Query("SELECT to_regclass('akka_consensus_participant')::text") is not null
        && connection.Query("SELECT 1 FROM akka_consensus_participant LIMIT 1") is not null;
}
