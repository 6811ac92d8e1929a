using Orleans.Concurrency;
using Orleans.Placement;
using Orleans.Transactions.Abstractions;

namespace Akka.Consensus.Benchmarks.Bank.Members;

public interface IAccountGrain : IGrainWithIntegerKey
{
    [Transaction(TransactionOption.Join)]
    Task<bool> TryDepositAsync(long amount);

    /// <summary>Transactional state changes only in a transaction. One that the grain itself creates needs no remote message.</summary>
    [Transaction(TransactionOption.Create)]
    Task<bool> TryDepositAloneAsync(long amount);

    [Transaction(TransactionOption.Create)]
    Task<long> BalanceAsync();
}

[GenerateSerializer]
public sealed class AccountState
{
    [Id(0)]
    public long Balance { get; set; } = Load.InitialBalance;
}

[Reentrant]
[HashBasedPlacement]
public sealed class AccountGrain([TransactionalState("state", GrainTable.Name)] ITransactionalState<AccountState> account)
    : Grain, IAccountGrain
{
    public Task<bool> TryDepositAsync(long amount) => account.PerformUpdate(state =>
    {
        if (state.Balance + amount < 0)
            return false;
        state.Balance += amount;
        return true;
    });

    public Task<bool> TryDepositAloneAsync(long amount) => TryDepositAsync(amount);

    public Task<long> BalanceAsync() => account.PerformRead(state => state.Balance);
}
