using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Tables;

/// <summary>Test accessors for a replica whose state machine is a session table around a lock table.</summary>
internal static class ReplicaViews
{
    extension(ReplicaRole replica)
    {
        public SessionTable Table => (SessionTable)replica.State;
    }
}
