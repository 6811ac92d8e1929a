using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Event;

namespace Shop;

/// <summary>Marks the types that are stored and sent as JSON.</summary>
internal interface IShopData;

/// <summary>Adds to an item of a <see cref="Ledger"/>, or takes from it.</summary>
internal sealed record Change(string Item, long Amount) : IShopData;

/// <summary>Why a <see cref="Ledger"/> refuses a change.</summary>
internal sealed record Shortage(string Item, long Missing) : IShopData;

/// <summary>A sharded entity with amounts that never fall below zero: the articles in stock, or the coins in one wallet.</summary>
internal sealed class Ledger(string name) : TransactionalActor<Dictionary<string, long>>([])
{
    public override string PersistenceId => $"ledger-{name}";

    protected override void PreStart()
    {
        base.PreStart();
        Log.Info("The ledger {0} runs on this replica", name);
    }

    // Changes of different items do not wait for each other.
    protected override IEnumerable<string> KeysOf(object operation) => [((Change)operation).Item];

    protected override Vote Check(Dictionary<string, long> state, object operation, out string? reason)
    {
        var (item, amount) = (Change)operation;
        long present = state.GetValueOrDefault(item);
        reason = null;
        if (present + amount >= 0)
            return Vote.Yes;
        Shortage shortage = new(item, Missing: -amount - present);
        return Refuse(new($"The order needs {-amount} of '{item}', but {name} has {present}.") { Value = shortage }, out reason);
    }

    protected override Dictionary<string, long> Apply(Dictionary<string, long> state, object operation)
    {
        var (item, amount) = (Change)operation;
        return new(state) { [item] = state.GetValueOrDefault(item) + amount };
    }

    protected override object ResultOf(Dictionary<string, long> state, object operation) => state[((Change)operation).Item];

    // Unlike Apply, this runs neither in a trial nor in a replay, so it may have side effects.
    protected override void OnCommitted(CommittedOperation committed)
    {
        if (committed.Operation is Change { Item: var item } && ReadState(amounts => amounts[item]) == 0)
            Log.Info("{0} has run out of '{1}' in transaction {2}", name, item, committed.TransactionId);
    }
}
