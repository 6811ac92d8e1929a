using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Transactions.Requests;

namespace Akka.Consensus.Simulation.Transactions;

internal static class ParticipantHosts
{
    extension(RoleHost host)
    {
        /// <summary>The role of a participant, also inside an entity; null while it is down, and for other roles.</summary>
        public ParticipantRole? Participant => (host.Core as Entity.Instance)?.Role ?? host.Core as ParticipantRole;
    }
}
