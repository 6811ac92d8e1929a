using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Primary;

/// <summary>What <see cref="CopyRole"/> wants done.</summary>
internal interface ICopyShell
{
    /// <summary>Stores an event, after those before. Calls back when it is durable.</summary>
    void Store(MapEvent stored, Action durable);

    /// <summary>Calls back when everything that was stored before is durable.</summary>
    void WhenDurable(Action then);

    /// <summary>Sends to the copy of another node. The message may be lost.</summary>
    void Send(string node, MapMessage message);

    /// <summary>Writes a line to the log, for an operator.</summary>
    void Warn(string text);
}
