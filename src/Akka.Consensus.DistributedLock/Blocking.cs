using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Internals;

namespace Akka.Consensus.DistributedLock;

/// <summary>Implements the blocking methods on top of the asynchronous ones.</summary>
internal static class Blocking
{
    // Akka.TestKit gives the cell of its test actor to the threads of the tests, on which no actor runs. It stays there when that
    // actor has ended, and then no longer says whose it was.
    private const string TestKit = "Akka.TestKit";

    /// <summary>
    /// Whether this thread is processing an actor's message. If it blocks, that actor stops, and perhaps others of its dispatcher. If one
    /// of them has to release the lock, or is the client that requests it, the wait never ends.
    /// </summary>
    public static bool IsOnActor => Actor is not null;

    private static IActorContext? Actor => LocalActors.Current is { } actor && !actor.Self.HasStopped()
        && actor.Props.Type.Assembly.GetName().Name != TestKit ? actor : null;

    /// <summary>Blocks until a call returns its result.</summary>
    /// <exception cref="InvalidOperationException">This thread is processing an actor's message. No request was sent.</exception>
    public static T Run<T>(Func<ValueTask<T>> call, [CallerMemberName] string method = "")
    {
        if (Actor is { } actor)
        {
            throw new InvalidOperationException(
                $"{method} would block the thread on which '{actor.Self.Path}' processes a message, which can deadlock. "
                + $"Await {method}Async instead, in a ReceiveAsync or with PipeTo.");
        }

        return BlockingCall.Run(call);
    }
}
