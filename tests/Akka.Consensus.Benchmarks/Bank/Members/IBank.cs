using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>One member's part of a system under test.</summary>
internal interface IBank
{
    /// <summary>SQL that counts the rows that the accounts have written.</summary>
    string RowsQuery { get; }

    Task StartAsync(HostApplicationBuilder builder);

    Task CreateTablesAsync();

    Task<int> CountMembersAsync();

    /// <summary>Moves one coin. Returns false after an abort, and throws if the outcome is unknown.</summary>
    Task<bool> TransferAsync(int from, int to);

    /// <summary>A command that adds one coin to one account. Returns false after a refusal or an abort.</summary>
    Task<bool> DepositAsync(int account);

    Task<long> BalanceAsync(int account);
}
