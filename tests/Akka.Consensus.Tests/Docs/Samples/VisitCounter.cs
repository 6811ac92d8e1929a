// Packages: Akka.Persistence
using Akka.Actor;
using Akka.Persistence;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed class VisitCounter : ReceivePersistentActor
    {
        private long _visits;

        public VisitCounter()
        {
            Recover<long>(stored => _visits = stored);
            Command<string>(_ => Persist(_visits + 1, stored => Sender.Tell(_visits = stored)));
            Command<Stop>(_ => Context.Stop(Self));               // in a hand-over, after the earlier commands
        }

        public override string PersistenceId => "counter";

        public sealed record Stop;
    }
    // sample end
}
