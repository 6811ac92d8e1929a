using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using CsCheck;
using Xunit;
using static Akka.Consensus.Core.Tests.Locks.TableOfLocks;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>
/// The backward search shortens the search for a deadlock. It must never change an answer, because stored logs were applied without it,
/// and other nodes of the group may lack it.
/// </summary>
public sealed class DependentsSpec
{
    private const int Sessions = 4;
    private const int Many = 5000;
    private const int FewSteps = 16;

    private static readonly Gen<Step> Steps = Gen.Select(Gen.Int[0, 19], Gen.Int[0, 999], Gen.Int[0, 999], Gen.Int[0, 999],
        (kind, owner, name, other) => new Step(kind, owner, name, other));

    private sealed record Step(int Kind, int Owner, int Name, int Other);

    [Fact]
    public void A_table_should_answer_and_save_what_one_does_that_searches_only_forwards()
    {
        var (deadlocks, ruledOut, givenUp) = (0, 0, 0);
        var stepLimits = Gen.OneOf(Gen.Int[1, 60], Gen.Const(TableLimits.Standard.DeadlockSteps));
        Gen.Select(stepLimits, Gen.Int[2, 40], Gen.Int[1, 12], Steps.List[1, 200]).SampleSeeded(sample =>
        {
            var (mostSteps, owners, names, steps) = sample;
            var limits = new TableLimits { DeadlockSteps = mostSteps, Upgrades = 3, RecentLocks = 2 };
            var (both, forwards) = (new CountingTable(limits), new ForwardTable(limits));
            var (actual, expected) = (Open(both), Open(forwards));
            foreach (var step in steps.Select(step => step with { Owner = step.Owner % owners }))
            {
                if (step is { Kind: 19, Other: < 500 })
                    Restore(both);
                var answer = Take(step, names, expected);
                Assert.Equal(answer?.ToString(), Take(step, names, actual)?.ToString());
                Assert.Equal(forwards.Events, both.Events);
                _ = (both.TakeChanges(), forwards.TakeChanges());
                deadlocks += answer is Deadlock ? 1 : 0;
            }

            Assert.Equal(SnapshotOf(forwards), SnapshotOf(both));
            ruledOut += both.RuledOut;
            givenUp += forwards.MostSteps == mostSteps ? 1 : 0;
        }, iter: 1500);

        Assert.All([deadlocks, ruledOut, givenUp], count => Assert.InRange(count, 100, int.MaxValue));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Joining_a_long_queue_should_take_few_steps_for_an_owner_that_holds_another_lock(bool hasWaiter) => AssertFewSteps(locks =>
    {
        locks.Hold(1, Whole());
        for (var owner = 1; owner <= Many; owner++)
        {
            locks.Hold(2, Whole($"own {owner}", owner));
            if (hasWaiter)
                locks.Wait(3, Whole($"own {owner}"));
            locks.Wait(2, Whole("x", owner));
        }
    });

    [Fact]
    public void Waiting_should_take_few_steps_for_an_owner_that_holds_and_waits_for_many_locks() => AssertFewSteps(locks =>
    {
        for (var i = 0; i < Many; i++)
        {
            locks.Hold(1, Whole($"first {i}", party: 1));
            locks.Hold(2, Part($"second {i}", party: 1));
            locks.Wait(2, Whole($"first {i}", party: 1));
        }
    });

    [Fact]
    public void Waiting_should_take_few_steps_for_the_holder_of_a_lock_with_a_long_queue()
    {
        var table = new CountingTable(TableLimits.Standard);
        var locks = Open(table);
        locks.Hold(1, Whole("popular", party: 1));
        for (var i = 0; i < Many; i++)
            locks.Wait(2, Whole("popular"));
        locks.Hold(3, Whole());

        locks.Wait(1, Whole(party: 1));

        Assert.InRange(table.MostSteps, 1, 4 * FewSteps);
    }

    [Fact]
    public void A_cycle_that_is_longer_than_the_head_start_should_be_found_after_a_snapshot()
    {
        const int owners = 200;
        var locks = Open(new LockTable(TableLimits.Standard));
        for (var i = 1; i <= owners; i++)
            locks.Hold(1, Whole($"lock {i}", i));
        for (var i = 1; i < owners; i++)
            locks.Wait(1, Whole($"lock {i + 1}", i));

        Restore(locks.Table);

        Assert.IsType<Deadlock>(locks.Ask(1, Whole("lock 1", owners)).Answer);
    }

    private static void AssertFewSteps(Action<TableOfLocks> load)
    {
        var table = new CountingTable(TableLimits.Standard);
        load(Open(table));
        Assert.InRange(table.MostSteps, 1, FewSteps);
    }

    private static Answer? Take(Step step, int names, TableOfLocks locks)
    {
        // Owner 0 stands for requests without an owner.
        var (session, owner, name) = (1 + step.Owner % Sessions, step.Owner / Sessions + step.Owner % 2, $"lock {step.Name % names}");
        var request = step.Kind switch
        {
            < 4 => Whole(name, owner),
            < 9 => Part(name, owner),
            < 11 => Part(name, owner) with { Mode = LockMode.Upgradeable },
            11 => Both(name, $"lock {step.Other % names}", owner),
            12 => Permits(1 + step.Other % 4, permits: 4, owner),
            13 => Whole(name, owner) with { Delay = TimeSpan.FromSeconds(step.Other % 2) },
            _ => null,
        };
        if (request is not null)
            return locks.Ask(session, request).Answer;
        name = step.Other % 7 == 0 ? "pool" : name;
        var claims = (step.Kind == 17 ? locks.Table.WaitingFor(name) : locks.Table.HoldersOf(name)).ToList();
        var claim = claims.Count > 0 ? claims[step.Other % claims.Count] : default;
        if (step is { Kind: 19, Other: > 900 })
            locks.End(session);
        return step.Kind switch
        {
            < 17 => locks.Release(claim.Owner, name),
            17 => locks.Cancel(claim.Owner, name),
            18 => locks.Table.Revoke(locks.Next(), new ForceRelease(name, claim.Token, "operator")),
            _ => null,
        };
    }

    private static TableOfLocks Open(LockTable table)
    {
        for (var session = 1; session <= Sessions; session++)
            table.Usage.Open(new SessionId(session), new ClientId($"client {session}"));
        return new TableOfLocks(table);
    }

    private static byte[] SnapshotOf(LockTable table)
    {
        var writer = new StateWriter();
        table.Write(writer);
        return writer.ToArray();
    }

    private static void Restore(LockTable table)
    {
        var snapshot = SnapshotOf(table);
        table.Forget();
        table.Read(LogIndex.Zero, new StateReader(snapshot));
    }

    private sealed class ForwardTable(TableLimits limits) : LockTable(limits)
    {
        public int MostSteps { get; private set; }

        protected override bool RulesOutCycle(Dependents dependents, int steps)
        {
            MostSteps = Math.Max(MostSteps, steps);
            return false;
        }
    }

    private sealed class CountingTable(TableLimits limits) : LockTable(limits)
    {
        /// <summary>The most steps that both directions of one search have taken together.</summary>
        public int MostSteps { get; private set; }

        public int RuledOut { get; private set; }

        protected override bool RulesOutCycle(Dependents dependents, int steps)
        {
            var isRuledOut = base.RulesOutCycle(dependents, steps);
            MostSteps = Math.Max(MostSteps, steps + dependents.Steps);
            RuledOut += isRuledOut ? 1 : 0;
            return isRuledOut;
        }
    }
}
