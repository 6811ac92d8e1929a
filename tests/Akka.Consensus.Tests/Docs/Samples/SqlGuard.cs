// Packages: Akka.Consensus
using System.Data.Common;
using Akka.Consensus;
using Akka.Consensus.Fencing;

namespace Manual;

internal static partial class Samples
{
    public static async Task PackAsync(SqlFencingGuard guard, DbConnection database, LockHandle held, CancellationToken cancellationToken)
    {
        // sample begin
        await using DbTransaction transaction = await database.BeginTransactionAsync(cancellationToken);
        await guard.AcceptAsync(transaction, "orders/42", held.Token, cancellationToken);     // or throws a StaleTokenException
        await using DbCommand pack = database.CreateCommand();
        pack.Transaction = transaction;
        pack.CommandText = "UPDATE orders SET state = 'packed' WHERE id = 42";
        await pack.ExecuteNonQueryAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        // sample end
    }
}
