using System.Threading.Channels;
using Akka.Actor;
using Xunit;

namespace Akka.Consensus.Tests.Owners;

/// <summary>An actor that requests locks from the broker of its ActorSystem and records the replies.</summary>
internal sealed class OwnerProbe
{
    private readonly Channel<object> _told = Channel.CreateUnbounded<object>();
    private readonly ActorSystem _system;

    public OwnerProbe(ActorSystem system)
    {
        _system = system;
        var told = _told.Writer;
        Ref = system.ActorOf(Props.Create(() => new Keeper(told)));
    }

    public IActorRef Ref { get; }

    /// <summary>Sends a message to the broker, with this actor as the sender.</summary>
    public void Ask(object message) => ReplicatedLocks.Get(_system).Broker.Tell(message, Ref);

    /// <summary>Returns the next reply, which must be of this type.</summary>
    public async Task<T> ToldAsync<T>()
    {
        using var patience = new CancellationTokenSource(Patience);
        return Assert.IsType<T>(await _told.Reader.ReadAsync(patience.Token));
    }

    /// <summary>Requests a lock and expects it to be granted.</summary>
    public Task<LockBroker.Granted> AcquireAsync(string name, LockOptions? options = null)
    {
        Ask(new LockBroker.Acquire(name, options));
        return ToldAsync<LockBroker.Granted>();
    }

    /// <summary>Requests a lock and waits until it is granted, whether or not it is queued first.</summary>
    public async Task AcquireUntilGrantedAsync(string name)
    {
        Ask(new LockBroker.Acquire(name));
        using var patience = new CancellationTokenSource(Patience);
        var told = await _told.Reader.ReadAsync(patience.Token);
        Assert.IsType<LockBroker.Granted>(told is LockBroker.Queued ? await _told.Reader.ReadAsync(patience.Token) : told);
    }

    public async Task StopAsync() => await Ref.GracefulStop(Patience);

    private sealed class Keeper(ChannelWriter<object> told) : UntypedActor
    {
        protected override void OnReceive(object message) => told.TryWrite(message);
    }
}
