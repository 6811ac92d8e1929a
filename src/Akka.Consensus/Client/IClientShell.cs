using Akka.Consensus.Core;

namespace Akka.Consensus.Client;

/// <summary>Drives the core of a client. Its host passes it one message at a time.</summary>
internal interface IClientShell
{
    /// <summary>The address to which voters send their answers.</summary>
    RoleAddress Address { get; }

    /// <summary>Whether it needs no tick until the next call.</summary>
    bool IsIdle { get; }

    /// <summary>Handles a call, a packet or a tick.</summary>
    /// <returns>False for any other message.</returns>
    bool Receive(object message);
}
