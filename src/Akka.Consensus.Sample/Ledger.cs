using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Event;

namespace Shop;

/// <summary>Adds to an item of a <see cref="Ledger"/>, or takes from it.</summary>
internal sealed record Change(string Item, long Amount);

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
        reason = present + amount < 0 ? $"The order needs {-amount} of '{item}', but {name} has {present}." : null;
        return reason is null ? Vote.Yes : Vote.No;
    }

    protected override Dictionary<string, long> Apply(Dictionary<string, long> state, object operation)
    {
        var (item, amount) = (Change)operation;
        return new(state) { [item] = state.GetValueOrDefault(item) + amount };
    }

    protected override object ResultOf(Dictionary<string, long> state, object operation) => state[((Change)operation).Item];
}
