using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Actors.Restoring;

/// <summary>The state of a group: all that was complete when the backup began.</summary>
/// <param name="Membership">The members, and the epoch.</param>
/// <param name="Snapshot">The replicated state at one index.</param>
/// <param name="Registers">Every decided register, and those that may be.</param>
internal sealed record Backup(Membership Membership, Snapshot Snapshot, IReadOnlyList<Proposal> Registers)
{
    /// <summary>The group's maps that this backup does not hold, because their strategy is not Paxos.</summary>
    public IReadOnlyList<string> OmittedMaps { get; init; } = [];
}
