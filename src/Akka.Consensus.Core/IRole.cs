namespace Akka.Consensus.Core;

/// <summary>
/// One Paxos role on one node: a deterministic state machine that a shell drives. Not thread-safe. The order of calls is
/// <see cref="Recover"/> for each stored event, <see cref="Start"/>, then <see cref="Receive"/> and <see cref="Tick"/>.
/// </summary>
internal interface IRole
{
    /// <summary>Restores one stored event. Events come in the order in which they were persisted.</summary>
    void Recover(IEvent stored);

    /// <summary>Starts the role, after all events have been recovered.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="effects">Takes the actions for the shell.</param>
    void Start(TimeSpan now, Effects effects);

    /// <summary>Handles a message. Any message may be lost, duplicated, late, or sent before its sender restarted.</summary>
    void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects);

    /// <summary>Called about once per heartbeat interval. Safety does not depend on the exact times.</summary>
    void Tick(TimeSpan now, Effects effects);

    /// <summary>How soon the role needs the next tick, if no message arrives before.</summary>
    Pace Pace { get; }
}

/// <summary>How soon a role needs its next tick.</summary>
internal enum Pace
{
    /// <summary>The role waits for nothing. It needs no ticks until the next message.</summary>
    Idle,

    /// <summary>The role only makes regular checks. About four ticks per election timeout are enough.</summary>
    Slow,

    /// <summary>The role needs a tick in every heartbeat interval.</summary>
    Busy,
}
