// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Inventory
{
    // sample begin
    public sealed record Move(int Quantity) : IStockData;                       // the operation of transactions

    public sealed class ConvertedProduct(string id, bool isFirstDeployment) : TransactionalActor<Stock>(new Stock(0, 0))
    {
        public override string PersistenceId => $"product-{id}";

        protected override bool SupportsFormerClass => isFirstDeployment;

        protected override Stock ApplyFormerEvent(Stock state, object formerEvent) => state.After((Adjusted)formerEvent);

        protected override Stock RestoreFormerSnapshot(object snapshot) => (Stock)snapshot;

        protected override void OnMessage(object message)
        {
            if (message is Adjust command)
                Handle(command);
        }

        private void Handle(Adjust command) => RunCommand(turn =>
        {
            if (State.Count + command.Quantity < 0)
            {
                Sender.Tell(new OutOfStock());
                return;
            }

            turn.Persist(new Adjusted(State.LastNumber + 1, command.Quantity), e =>
            {
                Sender.Tell(e);
                if (e.Number % 100 == 0)
                    SaveSnapshot(State);
            });
        });

        // The rest is for transactions.
        protected override IReadOnlyCollection<string> EventTags => ["stock"];

        protected override IEnumerable<string> KeysOf(object operation) => ["count"];

        protected override Vote Check(Stock state, object operation, out string? reason)
        {
            reason = Apply(state, operation).Count < 0 ? $"Product {id} is out of stock." : null;
            return reason is null ? Vote.Yes : Vote.No;
        }

        protected override Stock Apply(Stock state, object operation) => state with { Count = state.Count + ((Move)operation).Quantity };
    }
    // sample end
}
