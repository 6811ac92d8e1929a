using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;

namespace Akka.Consensus.Actors;

/// <summary>
/// Stands at a path to which other processes send, for as long as the node runs, and forwards each message to the present incarnation of an
/// actor. Akka.Remote caches the actor that it has found at a path. So an actor that is created again under its name never hears another
/// process again: its messages go to its dead predecessor.
/// </summary>
/// <remarks>The paths are part of the protocol between versions.</remarks>
internal sealed class Inlet : UntypedActor
{
    private readonly Consensus _consensus;
    private readonly Func<object, IActorRef?> _target;

    /// <param name="consensus">Stops voting if an inlet below this one is stopped.</param>
    /// <param name="target">Returns the receiver of a message; null while there is none. The cores tolerate message loss.</param>
    /// <param name="below">The inlets whose paths continue this one's.</param>
    public Inlet(Consensus consensus, Func<object, IActorRef?> target, (string Name, Props Props)[] below)
    {
        _consensus = consensus;
        _target = target;
        foreach (var (name, props) in below)
            Context.Watch(Context.ActorOf(props, name));
    }

    /// <summary>
    /// All inlets of a voter: those of <see cref="RolePaths.PathOf(string, Role)"/> and <see cref="RolePaths.GatewayOf"/>.
    /// </summary>
    public static Props OfGroup(Consensus consensus, Router router)
    {
        var roles = Enum.GetValues<Role>().Except([Role.Client, Role.Participant]);
        return To(consensus, _ => router.Group, [(ClientGateway.Name, OfGateway(consensus, router)), .. roles.Select(OfRole)]);

        (string, Props) OfRole(Role role)
        {
            return (RolePaths.NameOf(role), To(consensus, Receiver, (RoleActor.Name, To(consensus, Receiver))));

            IActorRef? Receiver(object message) =>
                (consensus.Peers.Borrowed.IsAddressed(message, out var borrowed) ? borrowed : router)?.Local(role);
        }
    }

    /// <summary>An inlet of the <see cref="ClientGateway"/>.</summary>
    public static Props OfGateway(Consensus consensus, Router router) => To(consensus, _ => router.Gateway);

    private static Props To(Consensus consensus, Func<object, IActorRef?> target, params (string, Props)[] below) =>
        Props.Create(() => new Inlet(consensus, target, below)).WithDeploy(Deploy.Local)
            .WithDispatcher("akka.consensus.dispatcher").WithMailbox(InletMailbox.Id);

    protected override void OnReceive(object message)
    {
        if (message is Terminated gone)
        {
            Watchdog.ReportStopped(gone.ActorRef, _consensus, isVoter: true);
            return;
        }

        // Akka's event for a new connection would not do. After a restart at the same address, it can come before any subscriber.
        _consensus.Peers.Routes.Gates.Contacts?.Add(Sender.Path.Address);
        _target(message)?.Forward(InletMailbox.Unwrap(message));
    }
}
