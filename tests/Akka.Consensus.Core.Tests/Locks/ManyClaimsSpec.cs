using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;
using static Akka.Consensus.Core.Tests.Locks.TableOfLocks;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>
/// The cost of one log entry with many holders and waiters. If a step were linear in the number of holders, these tests would take hours.
/// </summary>
public sealed class ManyClaimsSpec
{
    private const int Many = 200_000;
    private const int OfSession = 10_000;

    [Fact(DisplayName = "200,000 readers should be granted a lock in one step when the writer releases, and leave session by session")]
    public void Readers_should_be_served_in_one_step()
    {
        var locks = new TableOfLocks(new TableLimits { Bytes = long.MaxValue });
        var writer = locks.Hold(1, Whole());
        for (var i = 0; i < Many; i++)
            locks.Wait(2 + i / OfSession, Part(party: 1 + i));

        locks.Release(writer);

        Assert.Equal(Many, locks.Served.Count);
        for (var session = 1 + Many / OfSession; session > 1; session--)
            locks.End(session);
        Assert.Equal(0, locks.Table.Count);
        Assert.Empty(locks.Table.Names);
    }

    [Fact(DisplayName = "Upgraders should queue in arrival order, ahead of other waiters up to the upgrade limit")]
    [Trait("Tier", "gate")]
    public void Those_who_have_a_part_should_stand_in_the_order_in_which_they_came()
    {
        const int readers = 4000;
        var locks = new TableOfLocks(new TableLimits { Upgrades = 1000 });
        var first = locks.Hold(1, Part() with { Mode = LockMode.Upgradeable });
        for (var i = 0; i < readers; i++)
            locks.Hold(2 + i / OfSession, Part(party: 1 + i));
        var other = locks.Wait(9, Part() with { Mode = LockMode.Upgradeable });

        List<RequestId> upgrades = [.. Enumerable.Range(0, readers).Select(i =>
            locks.Wait(2 + i / OfSession, Part(party: 1 + i) with { Mode = LockMode.Upgradeable }))];

        Assert.Equal([.. upgrades.Take(1000), other, .. upgrades.Skip(1000)], locks.Table.WaitingFor("x").Select(w => w.Owner));
        locks.Release(first);
        Assert.Equal([upgrades[0]], locks.Served);
    }

    [Fact(DisplayName = "A deadlock search should take time linear in the number of holders and waiters")]
    public void A_search_should_look_at_everything_once()
    {
        const int each = 3000;
        var (named, claims) = Crowd(new NamedLock("x", 0), each, LockMode.Shared, LockMode.Exclusive);
        var graph = new WaitForGraph(claims.Of, int.MaxValue, isRuledOut: _ => false);

        Assert.Null(graph.FindCycle(new OwnerId(new SessionId(2 * each), 1)));

        Assert.Equal(each, named.Waiters.Count);
        Assert.InRange(graph.Steps, each, 6 * each);
    }

    [Fact(DisplayName = "A deadlock search should take linear time for semaphores too, with any permit counts")]
    public void A_search_should_look_at_everything_once_with_permits()
    {
        const int each = 3000;
        var (_, claims) = Crowd(new NamedLock("x", 1_000_000), each, LockMode.Permits, LockMode.Permits);
        var graph = new WaitForGraph(claims.Of, int.MaxValue, isRuledOut: _ => false);

        Assert.Null(graph.FindCycle(new OwnerId(new SessionId(2 * each), 1)));

        Assert.InRange(graph.Steps, each, 6 * each);
    }

    [Fact(DisplayName = "A deadlock search should stop at its step limit and queue the request")]
    public void A_search_should_end_after_as_many_steps_as_may_be()
    {
        Assert.IsType<Deadlock>(CloseCircle(new TableLimits { DeadlockSteps = 400 }));
        Assert.IsType<Queued>(CloseCircle(new TableLimits { DeadlockSteps = 40 }));
    }

    [Fact(DisplayName = "A cycle through an owner's own shared lock should be detected, although its upgrade skips that lock")]
    public void An_owner_should_be_found_by_what_it_holds()
    {
        // The search visits the readers of x for owner 1 first and skips its own shared lock. Owner 2 holds y and waits for exactly that
        // lock.
        var locks = new TableOfLocks();
        locks.Hold(1, Part("x", party: 1));
        locks.Hold(3, Part("x", party: 1));
        locks.Hold(2, Whole("y", party: 1));
        locks.Wait(1, Whole("x", party: 1));
        locks.Wait(2, Whole("x", party: 1));

        Assert.IsType<Deadlock>(locks.Ask(1, Whole("y", party: 1)).Answer);
    }

    [Fact(DisplayName = "An owner that releases its upgrade should keep the shared lock with the original token")]
    public void An_owner_should_have_the_rest_with_its_token()
    {
        var locks = new TableOfLocks();
        var read = locks.Hold(1, Part(party: 1));
        var wrote = locks.Hold(1, Whole(party: 1));
        Assert.NotEqual(locks.Table.GrantOf(read), locks.Table.GrantOf(wrote));

        locks.Release(wrote);

        Assert.Equal(locks.Table.GrantOf(read), locks.Table.GrantOf(locks.Hold(1, Part(party: 1))));
    }

    /// <summary>Each of fifty owners holds a lock and waits for the next owner's lock. The last requests the first owner's lock.</summary>
    private static Answer CloseCircle(TableLimits limits)
    {
        const int owners = 50;
        var locks = new TableOfLocks(limits);
        for (var i = 1; i <= owners; i++)
            locks.Hold(i, Whole($"lock {i}", party: 1));
        for (var i = 1; i < owners; i++)
            locks.Wait(i, Whole($"lock {i + 1}", party: 1));
        return locks.Ask(owners, Whole("lock 1", party: 1)).Answer;
    }

    /// <summary>A lock with equal numbers of holders and waiters.</summary>
    private static (NamedLock Named, ClaimIndex Claims) Crowd(NamedLock named, int each, LockMode held, LockMode wanted)
    {
        var claims = new ClaimIndex();
        for (var session = 1; session <= 2 * each; session++)
        {
            var isHeld = session <= each;
            var count = named.Permits == 0 ? 0 : isHeld ? session : named.Permits - each + (session - each) / 2;
            var party = new OwnerId(new SessionId(session), 1);
            var claim = new Claim(new RequestId(party.Session, 1), party.Id, locks: 1, TimeSpan.Zero, value: null) { IsHeld = isHeld };
            claim.Places[0] = new Place { Lock = named, Mode = isHeld ? held : wanted, Count = count };
            claims.Add(claim);
            if (isHeld)
                named.AddHolder(claim);
            else
                named.Enqueue(claim, int.MaxValue);
        }

        return (named, claims);
    }
}
