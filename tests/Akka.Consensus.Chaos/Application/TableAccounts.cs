using System.Data.Common;
using Akka.Consensus.Hosting;
using Npgsql;

namespace Akka.Consensus.Chaos.Application;

internal sealed record RowDeposit(string Number, Deposit Deposit);

/// <summary>The accounts of the <see cref="Bank"/> that are rows of a table, behind one PostgreSQL participant.</summary>
internal sealed class TableAccounts : IPostgresHandler
{
    public const string Participant = "table-accounts";

    public static readonly string[] Numbers = ["row-0", "row-1", "row-2", "row-3"];

    public static string Schema => $"""
        CREATE TABLE accounts (number text PRIMARY KEY, balance bigint NOT NULL, applied uuid[] NOT NULL DEFAULT array[]::uuid[]);
        INSERT INTO accounts VALUES {string.Join(", ", Numbers.Select(number => $"('{number}', {Bank.Initial})"))}
        """;

    public static async Task<List<Statement>> ReadAsync(string connection)
    {
        await using var database = NpgsqlDataSource.Create(connection);
        await using var query = database.CreateCommand("SELECT number, balance, applied FROM accounts");
        await using var rows = await query.ExecuteReaderAsync();
        var statements = new List<Statement>();
        while (await rows.ReadAsync())
            statements.Add(new Statement(rows.GetString(0), rows.GetInt64(1), await rows.GetFieldValueAsync<Guid[]>(2)));
        return statements;
    }

    /// <summary>Like an <see cref="Account"/>, it returns how many entries the account had before the transfer.</summary>
    public async Task<PostgresVote> ExecuteAsync(DbTransaction transaction, object operation, CancellationToken cancellationToken)
    {
        const string Read = "SELECT cardinality(applied) FROM accounts WHERE number = @number FOR SHARE";
        const string Write = """
            UPDATE accounts SET balance = balance + @amount, applied = applied || @transfer
            WHERE number = @number AND balance + @amount >= 0 RETURNING cardinality(applied) - 1
            """;
        var (number, (transfer, amount)) = (RowDeposit)operation;
        await using var command = new NpgsqlCommand(amount == 0 ? Read : Write, (NpgsqlConnection)transaction.Connection!);
        command.Parameters.AddWithValue("number", number);
        command.Parameters.AddWithValue("amount", amount);
        command.Parameters.AddWithValue("transfer", transfer);
        return await command.ExecuteScalarAsync(cancellationToken) is int entries
            ? PostgresVote.Yes(entries)
            : PostgresVote.No("The balance is too low.");
    }
}
