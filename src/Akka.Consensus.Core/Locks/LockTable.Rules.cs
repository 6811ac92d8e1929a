using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

// The rules of the table, one member each, so that a mutant of the simulator can break exactly one.
internal partial class LockTable
{
    /// <summary>The request that a release refers to. It always belongs to the session that sends the release.</summary>
    protected virtual RequestId ReleaseTarget(SessionId session, Release request) => new(session, request.Sequence);

    /// <summary>Whether the token in a release matches that of the holder.</summary>
    protected virtual bool MayRelease(FencingToken held, FencingToken shown) => held == shown;

    /// <summary>Whether a waiting request is withdrawn when its owner asks for that.</summary>
    protected virtual bool MayCancelWaiter(RequestId waiter) => true;

    /// <summary>Whether a waiting request is withdrawn when a lock is taken away from its owner.</summary>
    protected virtual bool CancelsWaiterOnRevoke(RequestId waiter) => true;

    /// <summary>Whether a request gets the note of a release.</summary>
    /// <param name="hasOneOfTheLocks">Whether the request is granted one of the released locks.</param>
    protected virtual bool ReceivesNote(bool hasOneOfTheLocks) => hasOneOfTheLocks;

    /// <summary>Whether a request is refused if waiting would cause a deadlock.</summary>
    protected virtual bool RefusesOnDeadlock(RequestId waiter) => true;

    /// <summary>Whether a search for a deadlock ends after these steps, because it cannot find one.</summary>
    protected virtual bool RulesOutCycle(Dependents dependents, int steps) => dependents.RuleOutCycle(steps);

    /// <summary>Whether an operator ends a lock delay with the token in the request.</summary>
    /// <param name="kept">The token of the lost grant.</param>
    /// <param name="request">The operator's request.</param>
    protected virtual bool MayEndDelay(FencingToken kept, ForceRelease request) =>
        kept == request.Token && request.Target != ForceTarget.Grant;

    /// <summary>Whether a lost lock is not granted for a while, as its holder requested.</summary>
    protected virtual bool HasLockDelay(TimeSpan delay) => delay > TimeSpan.Zero;

    /// <summary>
    /// The lock delay after a loss. An owner that holds a lock several times with one token can lose it several times. The longest of the
    /// delays applies, and starts at the last loss.
    /// </summary>
    /// <param name="begun">The delay after an earlier loss; null for none.</param>
    /// <param name="next">The delay after this loss.</param>
    protected virtual LockDelay Lost(LockDelay? begun, LockDelay next) =>
        begun is { } earlier && earlier.Duration > next.Duration ? next with { Duration = earlier.Duration } : next;

    /// <summary>Whether enough permits are left.</summary>
    /// <param name="taken">The number of permits taken.</param>
    /// <param name="wanted">The number of permits wanted.</param>
    /// <param name="permits">The total number of permits.</param>
    protected virtual bool HasEnoughPermits(long taken, int wanted, int permits) => taken + wanted <= permits;

    /// <summary>Whether a request may hold a lock together with its present holders.</summary>
    /// <param name="mode">The mode that the request wants.</param>
    /// <param name="isFree">Whether the present holders leave room for it.</param>
    protected virtual bool MayShare(LockMode mode, bool isFree) => isFree;

    /// <summary>
    /// The next fencing token. One log entry can grant several locks, and each needs its own token. So token numbers can be ahead of the
    /// log index.
    /// </summary>
    protected virtual FencingToken NextToken(LogIndex index)
    {
        _lastNumber = Math.Max(_lastNumber + 1, index.Value);
        return new FencingToken(_lastNumber);
    }

    /// <summary>Writes a token, or the number of the last one, into a snapshot (S4).</summary>
    protected virtual void WriteToken(StateWriter writer, long token) => writer.Write(token);
}
