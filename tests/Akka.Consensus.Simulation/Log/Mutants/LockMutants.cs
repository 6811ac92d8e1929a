using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Grants a lock to readers while a writer holds it, and to a writer while readers hold it.</summary>
internal sealed class ReadersBesideAWriter : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool MayShare(LockMode mode, bool isFree) => isFree || mode == LockMode.Shared;
    }
}

/// <summary>Grants more permits than there are.</summary>
internal sealed class MorePermitsThanThereAre : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool MayShare(LockMode mode, bool isFree) => isFree || mode == LockMode.Permits;
    }
}

/// <summary>Lets owners wait for each other.</summary>
internal sealed class DeadlockNotSeen : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool RefusesOnDeadlock(RequestId waiter) => false;
    }
}

/// <summary>Grants a lost lock to the next waiter at once, whatever delay its holder requested.</summary>
internal sealed class LostLockNotKeptBack : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool HasLockDelay(TimeSpan delay) => false;
    }
}

/// <summary>A leader ends a lock delay as soon as it learns of it.</summary>
internal sealed class DelayEndedAtOnce : LogCores
{
    public override DelayMonitor NewDelays() => new Wrong();

    private sealed class Wrong : DelayMonitor
    {
        public override void End(TimeSpan now, Func<LockDelay, bool> end) => base.End(now + TimeSpan.FromDays(1), end);
    }
}

/// <summary>A new leader restarts each delay, as if the locks had been lost when it was elected.</summary>
internal sealed class DelayRestartedByEachLeader : LogCores
{
    public override DelayMonitor NewDelays() => new Wrong();

    private sealed class Wrong : DelayMonitor
    {
        private readonly Dictionary<FencingToken, DelayChange> _known = [];
        private LogIndex _upTo;

        public override void Observe(TimeSpan now, Applied applied)
        {
            foreach (var change in applied.Watched.OfType<DelayChange>())
                _known[change.Delay.Token] = change;
            _upTo = LogIndex.Max(_upTo, applied.UpTo);
            base.Observe(now, applied);
        }

        public override void Elected(TimeSpan now)
        {
            var all = new Applied(_upTo, IsWhole: true, []);
            base.Observe(now, all);
            base.Observe(now, all with { Watched = [.. _known.Values.Where(d => !d.IsOver)] });
        }
    }
}

/// <summary>Ends a lock delay when an operator revokes the lock with another grant's token.</summary>
internal sealed class KeptBackLockFreedWithAnyToken : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool MayEndDelay(FencingToken kept, ForceRelease request) => request.Target != ForceTarget.Grant;
    }
}

/// <summary>A force-release that comes after the loss of its grant ends the lock delay.</summary>
internal sealed class LateForceReleaseEndsTheDelay : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool MayEndDelay(FencingToken kept, ForceRelease request) => kept == request.Token;
    }
}

/// <summary>Counts the permits of a semaphore with integers that overflow.</summary>
internal sealed class PermitsThatWrap : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool HasEnoughPermits(long taken, int wanted, int permits) => unchecked((int)taken + wanted) <= permits;
    }
}

/// <summary>Uses only the delay of the first acquire for a lock that its owner has re-entered.</summary>
internal sealed class DelayOfAReentryForgotten : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override LockDelay Lost(LockDelay? begun, LockDelay next) =>
            begun is { } first ? next with { Duration = first.Duration } : next;
    }
}

/// <summary>Remembers revoked grants for clients without a limit.</summary>
internal sealed class RevokedWithoutABound : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override int CountedRevocations(int revoked) => 0;
    }
}
