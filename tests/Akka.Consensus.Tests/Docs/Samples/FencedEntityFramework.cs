// Packages: Akka.Consensus, Npgsql.EntityFrameworkCore.PostgreSQL
using Akka.Consensus;
using Akka.Consensus.Fencing;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Manual;

internal static partial class Samples
{
    public static async Task CloseInvoicesAsync(ShopDb db, SqlFencingGuard guard, LockHandle held)
    {
        // sample begin
        await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync(held.Lost);
        await guard.AcceptAsync(transaction.GetDbTransaction(), "invoices", held.Token, held.Lost);     // or throws a StaleTokenException
        foreach (Invoice invoice in await db.Invoices.Where(each => !each.IsClosed).ToListAsync(held.Lost))
            invoice.IsClosed = true;
        await db.SaveChangesAsync(held.Lost);
        await transaction.CommitAsync(held.Lost);
        // sample end
    }
}
