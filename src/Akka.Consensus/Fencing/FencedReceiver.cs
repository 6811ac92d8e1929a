using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Event;

namespace Akka.Consensus.Fencing;

/// <summary>
/// Guards an application's actor, which it creates as its child. It forwards the content of a <see cref="Fenced"/> message, with the
/// original sender, if no newer token has been seen. Otherwise the sender gets <see cref="StaleToken"/>. A message without a token, or with
/// a token that no grant has, is answered with <see cref="TokenRequired"/>.
/// </summary>
/// <remarks>
/// <para>
/// The receiver's <see cref="FencingGuard"/> remembers the newest token, also across restarts of the receiver or the guarded actor. When
/// the guarded actor stops, the receiver stops too; give its successor the same guard. The token is lost with the process, and when a
/// sharded entity moves or passivates. In that case let the guarded actor store the token with its data, or use a
/// <see cref="SqlFencingGuard"/>.
/// </para>
/// <para>
/// The guarded actor processes the messages in the order of their tokens, provided that its mailbox keeps their order and that it completes
/// each message before the next. Work that it starts without waiting for it can be overtaken. It should answer with <c>Context.Parent</c>
/// as the sender, because its own reference bypasses the guard.
/// </para>
/// </remarks>
public sealed class FencedReceiver : UntypedActor
{
    private readonly Props _guarded;
    private readonly FencingGuard _guard;
    private IActorRef _child = ActorRefs.Nobody;
    private FencingToken _explained;

    /// <summary>Creates a receiver. Use <see cref="Props(Props, FencingGuard)"/> instead.</summary>
    public FencedReceiver(Props guarded, FencingGuard guard)
    {
        _guarded = guarded;
        _guard = guard;
    }

    /// <summary>
    /// Returns the Props of a receiver with its own guard. Use them for one actor only: all actors created from the same Props share the
    /// guard.
    /// </summary>
    /// <param name="guarded">The Props of the guarded actor.</param>
    public static Props Props(Props guarded) => Props(guarded, new FencingGuard());

    /// <summary>Returns the Props of a receiver with a given guard, which can outlive the receiver or guard several actors.</summary>
    /// <param name="guarded">The Props of the guarded actor.</param>
    /// <param name="guard">The guard.</param>
    public static Props Props(Props guarded, FencingGuard guard)
    {
        ArgumentNullException.ThrowIfNull(guarded);
        ArgumentNullException.ThrowIfNull(guard);
        return Actor.Props.Create(() => new FencedReceiver(guarded, guard)).WithDeploy(Deploy.Local);
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        FencingFormat.AddTo(Context.System);
        _child = Context.ActorOf(_guarded, "guarded");
        Context.Watch(_child);
    }

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Fenced fenced when fenced.Token.IsGranted():
                Receive(fenced);
                break;
            case Terminated ended when ended.ActorRef.Equals(_child):
                Context.Stop(Self);
                break;
            case StaleToken or TokenRequired:
                // two receivers that answer each other's answers would never stop
                Unhandled(message);
                break;
            default:
                Sender.Tell(new TokenRequired((message is Fenced unheld ? unheld.Message : message).GetType().FullName!));
                break;
        }
    }

    private void Receive(Fenced fenced)
    {
        if (_guard.TryAccept(fenced.Token))
        {
            _child.Forward(fenced.Message);
            return;
        }

        // One warning for each newest token, however many messages are refused.
        var newest = _guard.Newest!.Value;
        if (newest != _explained)
            Context.GetLogger().Warning("{0}", RefusalText.OfStaleToken(Self.Path.Name, fenced.Token, newest, RefusalText.ResetInMemory));
        _explained = newest;
        Sender.Tell(new StaleToken(fenced.Token, newest));
    }
}
