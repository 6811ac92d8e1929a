using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Locks.Session;

/// <summary>What runs a <see cref="LockClientShell"/>: an actor, or a thread in a process without an ActorSystem.</summary>
internal interface ILockClientHost
{
    /// <summary>The log for failures of the shell.</summary>
    ILoggingAdapter Log { get; }

    /// <summary>The learner in this process, which answers reads that need no leader; null if there is none.</summary>
    NodeId? LocalLearner { get; }

    /// <summary>Queues a message for the shell. Thread-safe.</summary>
    void Post(object message);

    /// <summary>Sends to a role of the given node, or of any node. A message that cannot be sent is dropped.</summary>
    void Send(RoleAddress target, Packet packet);
}

/// <summary>Creates the shell for a host, and a new one after a failure.</summary>
internal delegate LockClientShell ShellFactory(ILockClientHost host);

/// <summary>The connection to a voter was closed.</summary>
internal sealed record VoterDisconnected(NodeId Voter);
