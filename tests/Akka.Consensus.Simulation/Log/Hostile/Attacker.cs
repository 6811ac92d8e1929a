using System.Globalization;
using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// A malicious process that is allowed to connect. It opens sessions and makes every kind of request. It sends every kind of message to
/// every role of every node, under any name and with the session ids of others. It continues for a while after the faults end, so honest
/// clients must make progress beside it. It stops before the replicas must be equal: a replica that lost its disk catches up in batches,
/// and stays behind as long as requests arrive.
/// </summary>
internal sealed class Attacker
{
    private const long Ms = Schedule.Millisecond;

    private static readonly Role[] Roles = [Role.Acceptor, Role.Proposer, Role.Learner];

    private readonly LogCluster _cluster;
    private readonly int _number;
    private readonly Prng _random;
    private readonly Palette _palette;
    private readonly MessageGenerator _generator;
    private readonly long _pause;
    private readonly bool _hoards;

    public Attacker(LogCluster cluster, int number)
    {
        _cluster = cluster;
        _number = number;
        _random = new Prng(cluster.World.RandomSeed ^ ((ulong)(number + 1) << 32), RandomStream.Attackers);
        var names = Enumerable.Range(0, (int)_random.Between(1, 2)).Select(i =>
        {
            var secret = new ClientSecret(_random.Next(), _random.Next());
            return (ClientId.Of(string.Create(CultureInfo.InvariantCulture, $"stranger-{number}.{i}"), secret), secret);
        }).ToList();
        _palette = new Palette(cluster, names);
        _generator = new MessageGenerator(_random, _palette);
        _pause = _random.Pick([60 * Ms, 150 * Ms, 400 * Ms]);
        _hoards = _random.Percent(25);
        Later();
    }

    private int Endpoint => _cluster.World.FirstClient + _number;

    private string Name => $"stranger {_number}";

    private void Act()
    {
        var burst = _random.Percent(10) ? _random.Between(2, 20) : 1;
        for (var i = 0L; i < burst; i++)
            Say();
        Later();
    }

    private void Say()
    {
        _palette.Begin(_random);
        var stream = _random.Below(14);
        if (stream >= 12)
            Send(_random.Pick(Roles), _random.Pick(ExtremePackets.All));
        else if (stream >= 9)
            Send(Role.Proposer, RoleAddress.Client(_palette.Self), _hoards ? LargestRequest() : Contend());
        else if (stream < 5)
            Send(Role.Proposer, RoleAddress.Client(_palette.Self), Commands());
        else if (stream < 7)
            Send(Role.Proposer, AnyAddress(), _generator.Draw(typeof(ClientMessage), isOwn: _random.Percent(50), Extremeness()));
        else
            Send(_random.Pick(Roles), AnyAddress(), _generator.Draw(typeof(IMessage), isOwn: false, Extremeness()));
    }

    private int Extremeness() => (int)_random.Pick([0L, 3, 10, 50, 100]);

    /// <summary>
    /// Commands that are executed: for its own sessions, with arbitrary field values. Most drawn commands are refused at once, so it draws
    /// several times.
    /// </summary>
    private ClientCommands Commands()
    {
        var drawn = Draw();
        for (var i = 0; i < 3 && (!drawn.IsSound || drawn.Commands.Count == 0); i++)
            drawn = Draw();
        return drawn with
        {
            Commands = [.. drawn.Commands.Where(c => c is not CloseSession || _random.Percent(10)).Select(Likely)],
        };
    }

    /// <summary>A request that takes as much memory as possible.</summary>
    private ClientCommands LargestRequest()
    {
        string Name(long sequence, int place) =>
            string.Create(CultureInfo.InvariantCulture, $"{_palette.Self.Value[..12]}/{sequence}/{place}/").PadRight(300, 'x');
        return InOwnSession(sequence => new Acquire(Name(sequence, 0), Waits: false)
        {
            Others = [.. Enumerable.Range(1, Acquire.MaxDemands - 1).Select(i => new LockDemand(Name(sequence, i)))],
        });
    }

    /// <summary>One more request in the queue of a lock that only attackers want.</summary>
    private ClientCommands Contend() => InOwnSession(_ => new Acquire("strangers", Waits: true));

    private ClientCommands InOwnSession(Func<long, Acquire> request)
    {
        var session = new SessionId(_palette.Session(_random, isOwn: true));
        var (sequence, secret) = (_palette.Next(session), _palette.Secret(_random, isOwn: true));
        var command = new SessionRequest(session, sequence, sequence - 1, request(sequence)) { Secret = secret };
        return new ClientCommands(_palette.Self, [command]) { Secret = secret };
    }

    /// <summary>Mostly gives a request the next sequence number of its session, and a session the longest time to live.</summary>
    private Command Likely(Command drawn)
    {
        if (_random.Percent(5))
            return drawn;
        if (drawn is OpenSession open)
            return _random.Percent(60) ? open with { TimeToLive = SessionTable.MaxTimeToLive } : open;
        if (drawn is not SessionRequest request)
            return drawn;
        var sequence = _palette.Next(request.Session);
        return request with { Sequence = sequence, Acknowledged = _random.Percent(60) ? sequence - 1 : 0 };
    }

    private ClientCommands Draw() => (ClientCommands)_generator.Draw(typeof(ClientCommands), isOwn: true, Extremeness());

    /// <summary>The sender address that it claims.</summary>
    private RoleAddress AnyAddress() => _random.Below(3) switch
    {
        0 => RoleAddress.Client(_palette.Self),
        1 => RoleAddress.Client(_random.Pick(_cluster.Clients).Id),
        _ => new RoleAddress(_random.Pick(Roles), _random.Pick(_cluster.Voters).Id.Value),
    };

    /// <summary>
    /// Sends a message as bytes. Node-local messages cannot be serialized, and fields over their limits are refused on reading.
    /// </summary>
    private void Send(Role role, RoleAddress from, IMessage message)
    {
        byte[] bytes;
        try
        {
            bytes = MessageCodec.Write(new Packet(from, message));
        }
        catch (SerializationException)
        {
            return;
        }

        Send(role, bytes);
    }

    private void Send(Role role, byte[] bytes)
    {
        // A forwarded message must also fit into a frame, and it is larger because it is marked as forwarded.
        const int Most = OnTheWire.Frame - 64;
        if (bytes.Length > Most)
            return;
        try
        {
            var packet = MessageCodec.ReadPacket(bytes);
            var to = _cluster.Group.Role(new RoleAddress(role, _random.Pick(_cluster.Voters).Id.Value));
            _cluster.Watch.SentByAttacker(packet.From, to.Address, packet.Message);
            _cluster.SendAs((Endpoint, Name), packet.From, to, packet.Message);
        }
        catch (SerializationException refused)
        {
            _cluster.World.Trace.Note(Name, $"is refused: {refused.Message}");
        }
    }

    private void Later()
    {
        const int Elections = 12;
        var pause = _random.Between(1, 2 * _pause);
        if (_cluster.World.Schedule.Now + pause < _cluster.Plan.Faults.FaultyTime
            + Elections * (long)_cluster.Plan.Patience.TotalMicroseconds)
            _cluster.World.Schedule.After(pause, Act);
    }
}
