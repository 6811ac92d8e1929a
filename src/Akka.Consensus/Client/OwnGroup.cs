using Akka.Consensus.Actors;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>Applies <see cref="KnownGroup"/> to the answers that a process gets, and reports another group. Thread-safe.</summary>
/// <param name="complain">Logs an error.</param>
internal sealed class OwnGroup(Action<string> complain)
{
    /// <summary>How the report begins.</summary>
    public const string Prefix = "ANOTHER GROUP: ";

    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly KnownGroup _known = new();
    private TimeSpan? _complainedAt;

    /// <summary>The newest epoch of which this process has heard.</summary>
    public int Epoch => Stamp?.Epoch ?? 0;

    /// <inheritdoc cref="KnownGroup.Own"/>
    public Core.Members.Stamp? Stamp
    {
        get
        {
            lock (_lock)
                return _known.Own;
        }
    }

    /// <summary>Whether to take a voter's answer.</summary>
    public bool Admits(Packet packet, NodeAddress from) => Meet(packet, from) == Kinship.Own;

    /// <summary>Where a voter's answer comes from.</summary>
    public Kinship Meet(Packet packet, NodeAddress from)
    {
        lock (_lock)
        {
            var kinship = _known.Meet(packet.Stamp, packet.Message);
            if (kinship != Kinship.Foreign || Clock.Now - _complainedAt < Quiet)
                return kinship;
            _complainedAt = Clock.Now;
        }

        complain($"{Prefix}{packet.From.Name} at {from} belongs to a different group, so its responses are ignored. Its locks do not "
            + "protect against holders in the original group, and its fencing tokens may be lower. Start the original nodes. "
            + "If the new group replaces them, reset the fencing guards and restart this process.");
        return Kinship.Foreign;
    }
}
