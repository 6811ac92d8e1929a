using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats;

/// <summary>The node that runs on a seat, as its <see cref="KeeperThread"/> sees it.</summary>
internal interface ISeatUser
{
    /// <inheritdoc cref="ReadNode"/>
    NodeStatus Status { get; }

    /// <inheritdoc cref="NotifyNode"/>
    void Stepped();
}
