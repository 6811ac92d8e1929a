using System.Data.Common;
using Akka.Consensus.Hosting;
using Manual;
using Npgsql;

namespace Akka.Consensus.Tests.Transactions;

internal sealed record WriteInvoice(string Customer) : Samples.IShopData;

internal sealed record InvoiceNumber(long Value) : Samples.IShopData;

/// <summary>A handler with plain Npgsql, which refuses unknown customers.</summary>
internal sealed class Invoices : IPostgresHandler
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
