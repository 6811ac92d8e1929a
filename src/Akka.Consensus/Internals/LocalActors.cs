using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Cluster.Tools.Singleton;

namespace Akka.Consensus.Internals;

/// <summary>The actor tree of this process. Akka's public API reaches it only through mailboxes, in which a busy actor is slow.</summary>
internal static class LocalActors
{
    public static string AkkaVersion => $"Akka.NET {typeof(ActorSystem).Assembly.GetName().Version!.ToString(3)}";

    /// <summary>The actor that runs on this thread; null outside an actor.</summary>
    public static IActorContext? Current => InternalCurrentActorCellKeeper.Current;

    /// <summary>The actor at a local path; <c>Nobody</c> if there is none.</summary>
    public static IActorRef FindLocal(this ActorSystem system, params IReadOnlyList<string> path) =>
        ((ExtendedActorSystem)system).Provider.RootGuardian.GetChild(path);

    public static int MailboxLength(this IActorContext context) => ((ActorCell)context).NumberOfMessages;

    /// <summary>Whether the present message stands for a <c>Terminated</c>, as that of <c>WatchWith</c> does.</summary>
    public static bool IsHandlingTermination(this IActorContext context) => context is ActorCell { CurrentMessage: Terminated };

    /// <summary>Null unless the actor is local and running.</summary>
    public static Type? ActorType(this IActorRef? actor) => CellOf(actor)?.Props.Type;

    /// <summary>The first argument of this type in the actor's Props. A stopped actor has none.</summary>
    public static object? Argument(this IActorRef? actor, Type type)
    {
        // Runs for each message to an entity, so it allocates nothing.
        foreach (var argument in CellOf(actor)?.Props.Arguments ?? [])
        {
            if (type.IsInstanceOfType(argument))
                return argument;
        }

        return null;
    }

    public static T? Argument<T>(this IActorRef? actor) => (T?)actor.Argument(typeof(T));

    /// <summary>Null unless the actor is a running singleton manager.</summary>
    public static ClusterSingletonManagerSettings? SingletonSettings(this IActorRef? actor) =>
        actor.ActorType() == typeof(ClusterSingletonManager) ? actor.Argument<ClusterSingletonManagerSettings>() : null;

    /// <summary>Null for the root guardian, and for an actor that is not local.</summary>
    public static IActorRef? Parent(this IActorRef actor) => actor.Path.Depth > 0 ? CellOf(actor)?.Parent : null;

    public static IEnumerable<IActorRef> Children(this IActorRef? actor) => (actor as ActorRefWithCell)?.Children ?? [];

    public static IActorRef Child(this IActorRef actor, string name) =>
        (actor as ActorRefWithCell)?.GetSingleChild(name) ?? Nobody.Instance;

    public static bool IsRemote(this IActorRef actor) => actor is IActorRefScope { IsLocal: false };

    public static bool HasStopped(this IActorRef actor) => CellOf(actor) is { IsTerminated: true };

    public static bool HaveUserActorsStopped(this ActorSystem system) => ((ExtendedActorSystem)system).Guardian.HasStopped();

    /// <summary>Stops an actor ahead of its mailbox. Akka would stop its descendants only after their parent's current message.</summary>
    public static void StopTree(this IActorRef actor)
    {
        var pending = new Stack<IActorRef>([actor]);
        while (pending.TryPop(out var next))
        {
            ((IInternalActorRef)next).Stop();
            foreach (var child in next.Children())
                pending.Push(child);
        }
    }

    /// <summary>Waits for the response to a call that takes its receiver as an argument.</summary>
    public static async Task<T> ReceiveOneAsync<T>(this ExtendedActorSystem system, Action<IActorRef> request)
    {
        var response = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var receiver = system.Provider.CreateFutureRef(response);

        // With serialize-messages, Akka looks the receiver up by its path.
        system.Provider.RegisterTempActor(receiver, receiver.Path);
        request(receiver);
        var result = await response.Task.ConfigureAwait(false);
        system.Provider.UnregisterTempActor(receiver.Path);
        return result;
    }

    private static ICell? CellOf(IActorRef? actor) => (actor as ActorRefWithCell)?.Underlying;
}
