using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>A sent message, with the information needed to map it to the specification.</summary>
/// <param name="From">The number of the role that sent it.</param>
/// <param name="To">The number of the receiving role.</param>
/// <param name="Message">The message.</param>
internal sealed record Packet(int From, int To, IMessage Message)
{
    /// <summary>Its number among the messages for that role.</summary>
    public int Number { get; init; }

    /// <summary>The messages of the specification that it stands for, as a set of their numbers.</summary>
    public NumberSet Tells { get; init; }

    /// <summary>
    /// The first entry of the sender's log, if the message reports it as chosen; otherwise null. The message need not carry the entry.
    /// </summary>
    public int? CallsChosen { get; init; }

    /// <summary>Whether it is a promise that maps to no message. See <see cref="AcceptorStates"/>.</summary>
    public bool IsUncounted { get; init; }

    public override string ToString() => Message switch
    {
        Accept a => $"Accept {a.Ballot} after {a.Previous} [{string.Join(", ", a.Entries)}] agreed {a.Agreed} adopted {a.Adopted} "
            + $"committed {a.Committed}",
        Fetched f => $"Fetched {f.Ballot} after {f.Previous} [{string.Join(", ", f.Entries)}] committed {f.Committed}",
        Promise p => $"Promise {p.Ballot} of n{From + 1}, accepted {p.Accepted} up to {p.Last}, committed {p.Committed}",
        Accepted a => $"Accepted {a.Ballot} of n{From + 1} up to {a.UpTo}",
        _ when RegisterTraceFormat.Of(Message) is { } words => $"{Message.GetType().Name} {words} from n{From + 1}",
        _ => Message.ToString()!,
    };
}

/// <summary>All messages ever sent, numbered per receiver. Messages with equal content are the same message.</summary>
internal sealed class Packets
{
    private readonly Dictionary<string, Packet> _known = [];
    private readonly List<Packet>[] _packets;

    public Packets(int roles) => _packets = [.. Enumerable.Range(0, roles).Select(_ => new List<Packet>())];

    /// <summary>The message for a role with a number.</summary>
    public Packet this[int to, int number] => _packets[to][number];

    /// <summary>Returns the known packet with this content, or adds this one.</summary>
    public Packet Find(Packet packet)
    {
        var content = Structure.Of(packet);
        if (_known.TryGetValue(content, out var known))
            return known;
        var found = packet with { Number = _packets[packet.To].Count };
        _packets[packet.To].Add(found);
        return _known[content] = found;
    }
}
