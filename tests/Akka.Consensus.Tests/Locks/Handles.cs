using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Tests.Locks;

/// <summary>Creates handles on a session whose deadline is set manually. They send no requests.</summary>
internal static class Handles
{
    public static LockHandle Of(SessionLease session, LockOwner? owner = null, TimeSpan? maxHold = null, long operation = 1)
    {
        var call = new AcquireCall(operation, new Acquire("x", Waits: true), new AcquireTerms { MaxHold = maxHold },
            owner ?? new LockOwner(), Queued: null, new());
        var actions = new HandleActions((_, _) => Task.CompletedTask, (_, _, _) => throw new NotSupportedException(),
            (_, _, _) => throw new NotSupportedException(), TimeSpan.FromHours(1));
        return new LockHandle(call, new Acquired(operation, new FencingToken(1), session.Session), session, actions);
    }
}
