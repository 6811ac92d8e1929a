using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Cli.Wire;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Cli.Lab.Demo.Transfer;

/// <summary>The books of a bank.</summary>
/// <param name="Balances">The balance of each account.</param>
/// <param name="Postings">All postings, in order.</param>
internal sealed record Books(ImmutableSortedDictionary<string, long> Balances, ImmutableList<Posting> Postings)
{
    /// <summary>New books: some accounts with the same balance.</summary>
    public static Books Open(int accounts, long balance) => new(
        Enumerable.Range(1, accounts).ToImmutableSortedDictionary(n => $"account-{n}", _ => balance, StringComparer.Ordinal), []);
}

/// <summary>One of the banks on a node: a persistent actor whose accounts are changed by transactions.</summary>
internal sealed class BankActor(string node, int number) : TransactionalActor<Books>(Books.Open(Accounts, Balance))
{
    /// <summary>The number of accounts of a bank.</summary>
    public const int Accounts = 50;

    /// <summary>The initial balance of each account.</summary>
    public const long Balance = 1000;

    private const int PostingsPerPage = 500;

    public override string PersistenceId => $"bank-{node}-{number}";

    protected override bool MayChangeStateInPlace => false;

    protected override IEnumerable<string> KeysOf(object operation) => [((Posting)operation).Account];

    protected override Vote Check(Books state, object operation, out string? reason)
    {
        var posting = (Posting)operation;
        var balance = state.Balances.GetValueOrDefault(posting.Account);
        reason = balance + posting.Amount < 0 ? $"{posting.Account} has only {balance}" : null;
        return reason is null ? Vote.Yes : Vote.No;
    }

    protected override Books Apply(Books state, object operation)
    {
        var posting = (Posting)operation;
        return new Books(state.Balances.SetItem(posting.Account, state.Balances.GetValueOrDefault(posting.Account) + posting.Amount),
            state.Postings.Add(posting));
    }

    protected override void OnMessage(object message)
    {
        if (message is not StatementRequest request)
            return;
        var (balances, postings) = ReadState(books => books);
        var statement = new Statement { Total = balances.Values.Sum(), Count = postings.Count };
        statement.Postings.AddRange(postings.Skip(request.From).Take(PostingsPerPage));
        Sender.Tell(statement);
    }
}
