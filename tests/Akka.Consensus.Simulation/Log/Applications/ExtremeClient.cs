using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>
/// A client that bypasses the core and sends what no correct client would: numbers at the ends of their ranges, and revocations of its own
/// locks that it never acknowledges. It requests only its own locks, so it never makes another client wait.
/// </summary>
internal sealed class ExtremeClient
{
    private const long Pause = 150 * Schedule.Millisecond;
    private const int Locks = 2;

    private static readonly long[] Numbers = [long.MinValue, -1, 0, 1, TableLimits.Standard.Window,
        long.MaxValue - TableLimits.Standard.Window, long.MaxValue];
    private static readonly TimeSpan[] Delays =
        [TimeSpan.MinValue, TimeSpan.FromTicks(-1), TimeSpan.FromTicks(1), TimeSpan.FromDays(1), TimeSpan.FromDays(1)
            + TimeSpan.FromTicks(1), TimeSpan.MaxValue];

    private readonly ClientProcess _client;
    private readonly LogCluster _cluster;
    private readonly Prng _random;
    private SessionId? _session;
    private long _nonce;
    private long _last;
    private bool _haveFaultsEnded;

    public ExtremeClient(ClientProcess client)
    {
        _client = client;
        _cluster = client.Cluster;
        _random = new Prng(_cluster.World.RandomSeed + (ulong)client.Number, RandomStream.Applications);
        client.OnHeard = Heard;
        Later();
    }

    /// <summary>Closes its session and stops sending requests.</summary>
    public void EndFaults() => _haveFaultsEnded = true;

    private void Act()
    {
        if (_haveFaultsEnded && _session is null)
            return;
        if (_session is not { } session)
            Send(new OpenSession(_client.Id, ++_nonce, _cluster.Plan.Client.SessionTimeToLive) { Secret = _client.Secret });
        else if (_haveFaultsEnded)
            Send(new CloseSession(_client.Id, session) { Secret = _client.Secret });
        else
            Send(Request(session));
        Later();
    }

    private void Heard(IMessage message)
    {
        if (message is SessionOpened opened && opened.Nonce == _nonce)
            (_session, _last) = (opened.Session, 0);
        else if (message is SessionEnded ended && ended.Session == _session)
            _session = null;
    }

    private SessionRequest Request(SessionId session)
    {
        var body = Body(session);
        if (_random.Percent(3))
            return new SessionRequest(session, _random.Pick(Numbers), _random.Pick(Numbers), body) { Secret = _client.Secret };
        var sequence = ++_last;
        return new SessionRequest(session, sequence, _random.Percent(2)
            ? _random.Pick(Numbers) : sequence - 1, body)
        { Secret = _client.Secret };
    }

    private Request Body(SessionId session)
    {
        var name = _random.Below(Locks).ToString("'sabotage-'0", CultureInfo.InvariantCulture);
        var state = _cluster.Watch.Locks.At(_cluster.Watch.Chosen.Last).GetValueOrDefault(name);
        return _random.Below(10) switch
        {
            < 4 when state is not null && state.Holder.Session == session => new ForceRelease(name, state.Token, "itself"),
            < 6 => new Acquire(name, Waits: false),
            6 => new Acquire(name, Waits: false) { Delay = _random.Pick(Delays), OwnerId = _random.Pick([0L, 1, 1]) },
            7 => new Acquire(name + "s", Waits: true)
            {
                Mode = (LockMode)_random.Pick([-1, 3, 3, 3, 4]),
                Count = _random.Pick([int.MinValue, 0, 1, int.MaxValue]),
                Permits = _random.Pick([int.MinValue, int.MaxValue, int.MaxValue]),
                OwnerId = _random.Pick(Numbers),
            },
            8 => new CancelAcquire(name, _random.Pick(Numbers)),
            _ => new Release(name, _random.Pick(Numbers), new FencingToken(_random.Pick(Numbers))),
        };
    }

    private void Send(Command command) =>
        _cluster.Send(_client, RoleAddress.Proposer(LockClient.AnyNode),
            new ClientCommands(_client.Id, [command]) { Secret = _client.Secret });

    private void Later() => _cluster.World.Schedule.After(_random.Between(1, 2 * Pause), () => _client.Run(() =>
    {
        if (_client.IsUp)
            Act();
    }));
}
