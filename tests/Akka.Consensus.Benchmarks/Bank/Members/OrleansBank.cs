using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Orleans.Storage;
using Orleans.Transactions;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>Accounts as grains with transactional state.</summary>
internal sealed class OrleansBank(MemberSetup setup) : IBank
{
    private readonly NpgsqlDataSource _database = NpgsqlDataSource.Create(setup.Connection);
    private IGrainFactory _grains = null!;
    private ITransactionClient _transactions = null!;

    public string RowsQuery => GrainTable.WritesQuery;

    public async Task StartAsync(HostApplicationBuilder builder)
    {
        var primary = new IPEndPoint(IPAddress.Loopback, setup.FirstPort);
        builder.Services.AddSingleton(_database).AddKeyedSingleton<IGrainStorage, GrainTable>(GrainTable.Name);
        builder.UseOrleans(silo => silo.UseTransactions().UseLocalhostClustering(setup.FirstPort + setup.Index, gatewayPort: 0, primary));
        var host = builder.Build();
        await host.StartAsync();
        _grains = host.Services.GetRequiredService<IGrainFactory>();
        _transactions = host.Services.GetRequiredService<ITransactionClient>();
    }

    public async Task CreateTablesAsync()
    {
        await using var create = _database.CreateCommand(GrainTable.Schema);
        await create.ExecuteNonQueryAsync();
    }

    public async Task<int> CountMembersAsync() => (await _grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true)).Count;

    public async Task<bool> TransferAsync(int from, int to)
    {
        // The ascending order prevents deadlocks, and locks the hot account for the shortest time.
        var (first, second, amount) = from < to ? (from, to, -1) : (to, from, 1);
        var isAccepted = false;
        try
        {
            await _transactions.RunTransaction(TransactionOption.Create,
                async () => isAccepted = await Account(first).TryDepositAsync(amount) && await Account(second).TryDepositAsync(-amount));
            return isAccepted;
        }
        catch (OrleansTransactionAbortedException)
        {
            return false;
        }
    }

    public async Task<bool> DepositAsync(int account)
    {
        try
        {
            return await Account(account).TryDepositAloneAsync(1);
        }
        catch (OrleansTransactionAbortedException)
        {
            return false;
        }
    }

    public Task<long> BalanceAsync(int account) => Account(account).BalanceAsync();

    private IAccountGrain Account(int number) => _grains.GetGrain<IAccountGrain>(number);
}
