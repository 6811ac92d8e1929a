using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>A retried acquire gets the lock again, with another token.</summary>
internal sealed class NewTokenOnARetry : LogCores
{
    public override SessionTable NewTable(TableLimits limits, NodeMachines machines) => new Wrong(NewRequests(limits, machines));

    private sealed class Wrong(IRequestStateMachine requests) : SessionTable(requests)
    {
        protected override Answer Repeat(LogIndex index, SessionRequest request, Answer first)
        {
            var owner = new RequestId(request.Session, request.Sequence);
            if (request.Body is not Acquire acquire || this.Locks.GrantOf(owner) is not { } granted)
                return first;
            this.Locks.Release(index, request.Session, new Release(acquire.Name, request.Sequence, granted.Token));
            return this.Locks.Acquire(index, owner, acquire, _ => "");
        }
    }
}

/// <summary>A retried command for an application's state machine is executed again, and gets the first answer.</summary>
internal sealed class CommandTwiceOnARetry : LogCores
{
    public override SessionTable NewTable(TableLimits limits, NodeMachines machines) => new Wrong(NewRequests(limits, machines));

    private sealed class Wrong(IRequestStateMachine requests) : SessionTable(requests)
    {
        protected override Answer Repeat(LogIndex index, SessionRequest request, Answer first)
        {
            if (request.Body is ApplyCommand)
                Inner.Apply(index, new RequestId(request.Session, request.Sequence), request.Body);
            return first;
        }
    }
}

/// <summary>Readers wait forever: a free lock is never granted to them.</summary>
internal sealed class ReadersNeverLetIn : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool MayShare(LockMode mode, bool isFree) => isFree && mode != LockMode.Shared;
    }
}
