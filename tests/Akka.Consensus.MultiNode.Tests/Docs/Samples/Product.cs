// Packages: Akka.Persistence
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Manual;

internal static partial class Inventory
{
    // sample begin
    public interface IStockData;
    public sealed record Adjust(int Quantity) : IStockData;                     // the command
    public sealed record Adjusted(int Number, int Quantity) : IStockData;       // its event, and its reply
    public sealed record OutOfStock : IStockData;

    public sealed record Stock(int Count, int LastNumber) : IStockData
    {
        public Stock After(Adjusted e) => new(Count + e.Quantity, e.Number);
    }

    public sealed class StockTagger : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Tagged(evt, ["stock"]);
    }

    public sealed class Product : ReceivePersistentActor
    {
        private Stock _state = new(0, 0);

        public Product(string id)
        {
            PersistenceId = $"product-{id}";
            Recover<Adjusted>(e => _state = _state.After(e));
            Recover<SnapshotOffer>(offer => _state = offer.Snapshot as Stock ?? _state);
            Command<Adjust>(Handle);
            Command<SaveSnapshotSuccess>(_ => { });
        }

        public override string PersistenceId { get; }

        private void Handle(Adjust command)
        {
            if (_state.Count + command.Quantity < 0)
            {
                Sender.Tell(new OutOfStock());
                return;
            }

            Persist(new Adjusted(_state.LastNumber + 1, command.Quantity), e =>
            {
                _state = _state.After(e);
                Sender.Tell(e);
                if (e.Number % 100 == 0)
                    SaveSnapshot(_state);
            });
        }
    }
    // sample end
}
