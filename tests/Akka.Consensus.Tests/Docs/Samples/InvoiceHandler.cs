// Packages: Akka.Consensus.Hosting, Npgsql.EntityFrameworkCore.PostgreSQL
using System.Data.Common;
using Akka.Consensus.Hosting;
using Microsoft.EntityFrameworkCore;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed record AddInvoice(string Customer) : IBankData;
    public sealed record InvoiceAdded(int Number) : IBankData;

    public sealed class Invoice
    {
        public int Id { get; set; }
        public required string Customer { get; set; }
        public bool IsClosed { get; set; }
    }

    public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        public DbSet<Invoice> Invoices => Set<Invoice>();
    }

    public sealed class InvoiceHandler(DbContextOptions<ShopDb> options) : IPostgresHandler
    {
        public async Task<PostgresVote> ExecuteAsync(DbTransaction transaction, object operation, CancellationToken cancellationToken)
        {
            await using var db = new ShopDb(options);       // not an injected one, which a pool might hand out again
            db.Database.SetDbConnection(transaction.Connection);
            await db.Database.UseTransactionAsync(transaction, cancellationToken);

            Invoice invoice = db.Invoices.Add(new() { Customer = ((AddInvoice)operation).Customer }).Entity;
            await db.SaveChangesAsync(cancellationToken);
            return PostgresVote.Yes(new InvoiceAdded(invoice.Id));
        }
    }
    // sample end
}
