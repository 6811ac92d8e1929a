using Akka.Actor;

namespace Akka.Consensus.Client;

/// <summary>Sends an ActorSystem's requests to registers and transaction coordinators. Thread-safe.</summary>
internal sealed class Requests(ConsensusSettings settings, ClientRuntime runtime, Task ended, Func<CallLimit, Action<object>> start)
    : RequestSender(settings.Client, runtime, ended, start), IExtension
{
    /// <summary>The settings.</summary>
    public ConsensusSettings Settings => settings;

    public override SettingNames Names => settings.Names;

    /// <summary>Gets the extension of an ActorSystem.</summary>
    public static Requests Get(ActorSystem system) => SystemExtension<Requests>.Of(system, Create);

    private static Requests Create(ExtendedActorSystem system)
    {
        var (settings, transport) = (Consensus.Get(system).Settings, ClientTransports.Get(system).Transport);
        return new Requests(settings, ClientRuntime.Real, system.WhenTerminated, limit =>
        {
            var props = Props.Create(() => new RequestClientActor(settings, transport, limit));
            var actor = system.SystemActorOf(props.WithDispatcher("akka.consensus.transaction-dispatcher"), "consensus-requests");
            return message => actor.Tell(message);
        });
    }
}
