using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using CsCheck;
using Xunit;
using static Akka.Consensus.Core.Tests.Locks.TableOfLocks;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>Replicas differ in which locks they have packed, so that must never show.</summary>
public sealed class PackedLocksSpec
{
    private const int Sessions = 3;

    // By their ordinal order the last two are in the reverse order of their UTF-8.
    private static readonly string[] Names = ["a", "ab", new('n', ResourceName.MaxBytes), "\U0001F512", "\uFB01"];

    private static readonly Gen<Step> Steps = Gen.Select(Gen.Int[0, 15], Gen.Int[1, Sessions], Gen.Int[0, Names.Length - 1], Gen.Int[0, 7],
        (kind, session, name, other) => new Step(kind, session, Names[name], other));

    private sealed record Step(int Kind, long Session, string Name, int Other);

    [Fact]
    public void A_table_that_packs_should_answer_and_save_what_one_does_that_never_packs()
    {
        var packed = 0;
        Gen.Select(Gen.Int[0, 3], Steps.List[1, 80]).SampleSeeded((recent, steps) =>
        {
            var (packing, plain) = (TableWith(recent), TableWith(int.MaxValue));
            foreach (var step in steps)
            {
                var held = plain.Table.HoldersOf(step.Name).Concat(plain.Table.WaitingFor(step.Name)).ToList();
                var claim = held.Count > 0 ? held[step.Other % held.Count] : default;
                if (step is { Kind: 15, Other: < 3 })
                    Restore(packing.Table, SnapshotOf(packing.Table));
                Assert.Equal(Take(step, claim, plain), Take(step, claim, packing));
                Assert.Equal(Describe(plain), Describe(packing));
                Interlocked.Add(ref packed, packing.Table.CountPacked().Count);
            }
        }, iter: 500);

        Assert.NotEqual(0, packed);
    }

    [Fact]
    public void Locks_that_outlast_later_acquires_should_be_packed_and_stay_so_when_they_are_read()
    {
        var locks = TableWith(recent: 2);
        locks.Table.Now = TimeSpan.FromSeconds(7);
        var owners = Names.Select(name => locks.Hold(1, Whole(name))).ToList();

        Assert.Equal(Names.Order(StringComparer.Ordinal), locks.Table.View(only: null, after: "").Select(view => view.Name));
        Assert.Equal(TimeSpan.FromSeconds(7), Assert.Single(locks.Table.HoldersOf(Names[0])).Since);
        Assert.All(owners, owner => Assert.Equal(RequestState.Held, locks.Table.StateOf(owner)));
        Assert.Equal(Names.Length - 2, locks.Table.CountPacked().Count);
    }

    [Fact]
    public void A_lock_that_others_keep_trying_should_be_packed_again()
    {
        var locks = TableWith(recent: 0);
        locks.Hold(1, Whole());

        Assert.IsType<Denied>(locks.Ask(2, Whole() with { Waits = false }).Answer);
        Assert.Equal(1, locks.Table.CountPacked().Count);
    }

    [Fact]
    public void Packed_locks_should_never_take_more_memory_than_is_counted_for_them() =>
        Gen.Select(Gen.Int[4, ResourceName.MaxBytes], Gen.Select(Gen.Bool, Gen.Int[0, 999]).List[2000]).SampleSeeded((length, changes) =>
        {
            var locks = TableWith(recent: 0);
            var names = Enumerable.Range(1000, 1000).Select(number => $"{number}".PadRight(length, 'x')).ToList();
            var held = names.ToDictionary(name => name, name => locks.Hold(1, Whole(name)));
            foreach (var (releases, name) in changes.Select(change => (change.Item1, names[change.Item2])))
            {
                if (releases && held.Remove(name, out var owner))
                    Assert.IsType<Released>(locks.Release(owner, name));
                else if (locks.Ask(1, Whole(name) with { Waits = false }) is (Granted, var granted))
                    held.Add(name, granted);
            }

            Assert.Equal(held.Keys.Order(StringComparer.Ordinal), locks.Table.Names);
            Assert.Equal(held.Count, locks.Table.CountPacked().Count);
            Assert.InRange(locks.Table.CountPacked().Bytes, 1, locks.Table.Usage.LocksOf(new SessionId(1)));
        }, iter: 20);

    private static TableOfLocks TableWith(int recent)
    {
        var locks = new TableOfLocks(TableLimits.Standard with { RecentLocks = recent });
        for (var session = 1; session <= Sessions; session++)
            locks.Table.Usage.Open(new SessionId(session), new ClientId($"client {session}"));
        return locks;
    }

    private static string? Take(Step step, ClaimView claim, TableOfLocks locks)
    {
        var whole = Whole(step.Name);
        var request = step.Kind switch
        {
            < 4 => whole,
            4 => whole with { Waits = false },
            5 => Part(step.Name, party: step.Other % 2),
            6 => Both(step.Name, Names[step.Other % Names.Length], party: step.Other % 3),
            7 => whole with { Delay = TimeSpan.FromSeconds(step.Other % 2), Value = step.Other > 3 ? "value" : null },
            _ => null,
        };
        if (step is { Kind: 14, Other: < 4 })
            locks.End(step.Session, isLost: step.Other < 2);
        var answer = step.Kind switch
        {
            _ when request is not null => locks.Ask(step.Session, request).Answer,
            < 12 => locks.Release(claim.Owner, step.Name, note: step.Other == 0 ? "note" : null),
            12 => locks.Cancel(claim.Owner, step.Name),
            13 => locks.Table.Revoke(locks.Next(), new ForceRelease(step.Name, claim.Token, "operator")),
            _ => null,
        };
        return answer?.ToString();
    }

    private static string[] Describe(TableOfLocks locks)
    {
        var table = locks.Table;
        string[] told = [.. table.TakeNotices().Select(n => n.ToString()), .. table.Events.Select(e => e.ToString())];
        _ = table.TakeChanges();
        return
        [
            .. told,
            .. Names.Prepend("").SelectMany(after => table.Scan(only: null, after)).Select(found => found.ToString()),
            .. Enumerable.Range(1, Sessions).Select(session => $"{table.CountOf(new SessionId(session))} requests"),
            $"{table.Count} requests, {table.Usage.Bytes} bytes",
            Convert.ToHexString(SnapshotOf(table)),
        ];
    }

    private static byte[] SnapshotOf(LockTable table)
    {
        var writer = new StateWriter();
        table.Write(writer);
        return writer.ToArray();
    }

    private static void Restore(LockTable table, byte[] snapshot)
    {
        table.Forget();
        table.Read(LogIndex.Zero, new StateReader(snapshot));
    }
}
