using Akka.Consensus.Serialization;

namespace Akka.Consensus.Client;

/// <summary>Once a process has heard from a restored or recovered group, it ignores the nodes of the old one. Thread-safe.</summary>
internal sealed class NewestEpoch
{
    private readonly Lock _lock = new();
    private int _epoch;

    /// <summary>The newest epoch of which this process has heard.</summary>
    public int Value => Volatile.Read(ref _epoch);

    /// <summary>Whether to take a voter's answer.</summary>
    public bool Admits(Packet packet)
    {
        if (packet.Stamp is not { Group: not null, Epoch: var epoch })
            return true;
        lock (_lock)
            return epoch == (_epoch = Math.Max(_epoch, epoch));
    }
}
