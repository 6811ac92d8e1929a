using Akka.Consensus.Core.AtomicCommit;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>The locks of a transaction, call by call.</summary>
public sealed class TransactionLocksSpec
{
    private static readonly TransactionId Id = new("t");

    private readonly TransactionLocks _locks = new();

    [Fact(DisplayName = "Locks should be held from the vote until the decision, and their release should end the transaction")]
    public void Locks_should_be_held_from_the_vote_until_the_decision()
    {
        Assert.Equal([LocksTask.Acquire], Call(e => _locks.Prepare(Id, e)));
        Assert.Equal([LocksTask.VoteYes], Call(e => _locks.Acquired(Id, areHeld: true, e)));
        Assert.Equal([LocksTask.Release], Call(e => _locks.Finish(Id, e)));
        Assert.Equal([LocksTask.Finish], Call(e => _locks.Released(Id, e)));
    }

    [Fact(DisplayName = "Locks that are refused, or lost at once, should cause a no vote")]
    public void Locks_that_cannot_be_had_should_be_a_no()
    {
        Call(e => _locks.Prepare(Id, e));
        Assert.Equal([LocksTask.VoteNo], Call(e => _locks.Refused(Id, "somebody has them", e)));
        Call(e => _locks.Prepare(Id, e));
        Assert.Equal([LocksTask.VoteNo, LocksTask.Release], Call(e => _locks.Acquired(Id, areHeld: false, e)));
    }

    [Theory(DisplayName = "Locks granted after the abort should be released without a vote")]
    [InlineData(true)]
    [InlineData(false)]
    public void Locks_that_come_after_the_abort_should_be_released(bool areHeld)
    {
        Call(e => _locks.Prepare(Id, e));
        Assert.Equal([LocksTask.Cancel], Call(e => _locks.Finish(Id, e)));
        Assert.Equal([LocksTask.Release], Call(e => _locks.Acquired(Id, areHeld, e)));
        Assert.Equal([LocksTask.Finish], Call(e => _locks.Released(Id, e)));
    }

    [Fact(DisplayName = "An acquire that was cancelled should end the transaction without a vote")]
    public void An_acquire_that_was_cancelled_should_end_the_transaction()
    {
        Call(e => _locks.Prepare(Id, e));
        Call(e => _locks.Finish(Id, e));
        Assert.Equal([LocksTask.Finish], Call(e => _locks.Refused(Id, "cancelled", e)));
    }

    [Fact(DisplayName = "A transaction of an earlier incarnation should end at once, because its locks are already lost")]
    public void A_transaction_of_a_former_life_should_end_at_once() =>
        Assert.Equal([LocksTask.Finish], Call(e => _locks.Finish(Id, e)));

    [Fact(DisplayName = "Another transaction with the same id should be refused until the locks of the first are released")]
    public void Another_transaction_with_the_id_should_be_refused_until_the_locks_are_released()
    {
        Call(e => _locks.Prepare(Id, e));
        Assert.Equal([LocksTask.VoteNo], Call(e => _locks.Prepare(Id, e)));
        Call(e => _locks.Acquired(Id, areHeld: true, e));
        Call(e => _locks.Finish(Id, e));
        Assert.Equal([LocksTask.VoteNo], Call(e => _locks.Prepare(Id, e)));
        Call(e => _locks.Released(Id, e));
        Assert.Equal([LocksTask.Acquire], Call(e => _locks.Prepare(Id, e)));
    }

    private static LocksTask[] Call(Action<Effects> call)
    {
        var effects = new Effects();
        call(effects);
        return [.. effects.Items.Select(e => ((LocksDue)e.Outcome!).Task)];
    }
}
