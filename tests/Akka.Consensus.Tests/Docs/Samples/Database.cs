// Packages: Akka.Consensus.Hosting, Npgsql
using System.Data.Common;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Npgsql;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed record WriteInvoice(string Customer) : IShopData;
    public sealed record InvoiceNumber(long Value) : IShopData;

    public sealed class Invoices : IPostgresHandler         // its constructor can take scoped services
    {
        public async Task<PostgresVote> ExecuteAsync(DbTransaction transaction, object operation, CancellationToken cancellationToken)
        {
            var customer = ((WriteInvoice)operation).Customer;
            await using var insert = new NpgsqlCommand(
                "INSERT INTO invoices (customer) SELECT name FROM customers WHERE name = @customer RETURNING number",
                (NpgsqlConnection)transaction.Connection!, (NpgsqlTransaction)transaction);
            insert.Parameters.AddWithValue("customer", customer);
            return await insert.ExecuteScalarAsync(cancellationToken) is long number
                ? PostgresVote.Yes(new InvoiceNumber(number))
                : PostgresVote.No($"{customer} is not a customer");
        }
    }

    public static void AddInvoices(AkkaConfigurationBuilder akka, NpgsqlDataSource database) =>
        akka.WithPostgresParticipant<Invoices>("invoices", database);       // on every replica
    // sample end
}
