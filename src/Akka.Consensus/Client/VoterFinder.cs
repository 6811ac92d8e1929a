using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Serialization;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Client;

/// <summary>
/// Finds the voters for a process outside the cluster. Asks all known nodes until one answers; then one at a time, and also those that are
/// silent.
/// </summary>
internal sealed class VoterFinder(OutsideTransport transport) : UntypedActor, IWithTimers
{
    // Short, so that a client that starts before the cluster finds it soon.
    private static readonly TimeSpan SeekInterval = TimeSpan.FromMilliseconds(200);

    // Voters seldom move, and the client's other messages show which of them answer.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    private readonly (ClientId Name, ClientSecret Secret) _id = ClientName.New();
    private TimeSpan _refreshAt;
    private long _last;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        transport.SendToAll(Question(), Self);
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, SeekInterval);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Packet { Message: StatusAnswer status } packet when transport.IsAuthentic(packet, Sender, RoleAddress.Client(_id.Name)):
                transport.Learn(status);
                transport.SendToSilent(Question(), Self);
                break;
            case Tick when !transport.IsAnyReachable:
                transport.SendToAll(Question(), Self);
                break;
            case Tick when transport.TakeMissed() || Clock.Now >= _refreshAt:
                _refreshAt = Clock.Now + RefreshInterval;
                transport.Send(RoleAddress.Proposer(LockClient.AnyNode), Question(), Self);
                transport.SendToSilent(Question(), Self);
                break;
        }
    }

    private Packet Question() => new(RoleAddress.Client(_id.Name), new StatusQuery(_id.Name, ++_last) { Secret = _id.Secret });
}
