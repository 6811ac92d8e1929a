using Akka.Consensus.Core.Locks;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>The rows of locks, elections and registers. A pair is an acquire and its release.</summary>
internal sealed class LockRows(IReplicatedLocks locks, IConsensusRegister registers, EtcdClient etcd)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private long _names;

    public IEnumerable<Row> All =>
    [
        new("a pair, with n callers", 1, 64, (meter, n) => meter.MeasureEachAsync(_ => PairAsync(locks.Get(NewName())), n), EtcdPairsAsync),
        new("a pair, beside n held locks", 1000, 10_000, (meter, n) => HoldAsync(n, new(), _ => PairsAsync(meter))),
        new("a pair, beside n locks with MaxHold", 1000, 10_000, (meter, n) =>
            HoldAsync(n, new() { MaxHold = Hour }, _ => PairsAsync(meter))),
        new("a pair, beside n waiters", 1000, 10_000, (meter, n) => HoldAsync(1, new(), held =>
            WaitAsync(n, _ => locks.Get(held[0].Name), () => PairsAsync(meter)))),
        new("one of n locks", 1000, 10_000, (meter, n) => meter.MeasureAsync(n, () => HoldAsync(n, new()))),
        new("one of n locks of one LockOwner", 1000, 10_000, (meter, n) => meter.MeasureAsync(n, () => HoldAsync(n, NewOwner()))),
        new("one of n shared holders", 1000, 10_000, (meter, n) => HoldersAsync(meter, n, locks.Get(NewName(), Shared()))),
        new("one of n holders of a semaphore", 1000, 10_000, (meter, n) => HoldersAsync(meter, n, locks.GetSemaphore(NewName(), n))),
        new("one of n names of a GetAll", 6, 60, (meter, n) => meter.MeasureAsync(200 * n, () => Meter.RepeatAsync(200, 1, _ =>
            PairAsync(locks.GetAll(Enumerable.Range(0, n).Select(i => new LockDemand($"all/{i}"))))))),
        new("a hand-over in a queue of n", 200, 2000, (meter, n) =>
            meter.MeasureAsync(n, () => Meter.RepeatAsync(n, n, _ => PairAsync(locks.Get("queue"))))),
        new("joining a queue of n", 500, 5000, (meter, n) => JoinAsync(meter, n, _ => new())),
        new("joining a queue of n whose owners hold other locks", 500, 5000, (meter, n) =>
            HoldEachAsync(n, _ => locks.Get(NewName(), NewOwner()), own => JoinAsync(meter, n, i => new() { Owner = own[i].Owner }))),
        new("joining a queue of n whose owners share another lock", 500, 5000, (meter, n) =>
            HoldEachAsync(n, _ => locks.Get("shared", Shared()), own => JoinAsync(meter, n, i => new() { Owner = own[i].Owner }))),
        new("joining a queue of n whose owners hold locks with waiters", 500, 5000, (meter, n) =>
            HoldEachAsync(n, _ => locks.Get(NewName(), NewOwner()), own =>
                WaitAsync(n, i => locks.Get(own[i].Name), () => JoinAsync(meter, n, i => new() { Owner = own[i].Owner })))),
        new("one of n waits of one LockOwner for the locks of another", 500, 5000, (meter, n) => HoldAsync(n, NewOwner(), held =>
        {
            var second = NewOwner();
            return meter.MeasureAsync(n, () => WaitAsync(n, i => locks.Get(held[i].Name, second)));
        })),
        new("one of n locks in ListAsync", 1000, 10_000, (meter, n) =>
            HoldAsync(n, new(), _ => meter.MeasureAsync(10 * n, () => Meter.RepeatAsync(10, 1, _ => locks.ListAsync())))),
        new("a term of an election, with n elections at a time", 1, 64, (meter, n) =>
            meter.MeasureEachAsync(async _ => await (await locks.GetElection(NewName()).CampaignAsync("candidate")).ResignAsync(), n)),
        new("a decision of a register, with n callers", 1, 64, (meter, n) =>
            meter.MeasureEachAsync(_ => registers.DecideAsync(NewName(), "value"), n)),
    ];

    private static LockOptions NewOwner() => new() { Owner = new LockOwner() };

    private static LockOptions Shared() => new() { Mode = LockMode.Shared };

    private static async Task PairAsync(IReplicatedLock one) => await (await one.AcquireAsync()).ReleaseAsync();

    private static Task HoldersAsync(Meter meter, int count, IReplicatedLock one) =>
        meter.MeasureAsync(count, () => HoldEachAsync(count, _ => one));

    /// <summary>Acquires locks all at the same time, and releases them after some work.</summary>
    private static async Task HoldEachAsync(int count, Func<int, IReplicatedLock> lockOf, Func<LockHandle[], Task>? meanwhile = null)
    {
        var held = await Task.WhenAll(Enumerable.Range(0, count).Select(i => lockOf(i).AcquireAsync()));
        await (meanwhile?.Invoke(held) ?? Task.CompletedTask);
        await Task.WhenAll(held.Select(handle => handle.ReleaseAsync()));
    }

    private Task HoldAsync(int count, LockOptions options, Func<LockHandle[], Task>? meanwhile = null) =>
        HoldEachAsync(count, _ => locks.Get(NewName(), options), meanwhile);

    /// <summary>Waits for held locks, and gives up after some work.</summary>
    private async Task WaitAsync(int count, Func<int, IReplicatedLock> lockOf, Func<Task>? meanwhile = null)
    {
        using var end = new CancellationTokenSource();
        Task waiting = Task.WhenAll(Enumerable.Range(0, count).Select(i => lockOf(i).AcquireAsync(null, end.Token)));
        await SettleAsync();
        await (meanwhile?.Invoke() ?? Task.CompletedTask);
        await end.CancelAsync();
        await waiting.ContinueWith(ended => ended.Exception is null ? ended : throw ended.Exception, TaskScheduler.Default);
        await SettleAsync();
    }

    private Task JoinAsync(Meter meter, int count, Func<int, LockOptions> optionsOf) =>
        HoldAsync(1, new(), held => meter.MeasureAsync(count, () => WaitAsync(count, i => locks.Get(held[0].Name, optionsOf(i)))));

    // A client sends its requests in order, so the group has applied the earlier ones after this pair.
    private Task SettleAsync() => PairAsync(locks.Get(NewName()));

    private Task PairsAsync(Meter meter) => meter.MeasureEachAsync(_ => SettleAsync());

    private async Task EtcdPairsAsync(Meter meter, int callers)
    {
        var lease = await etcd.LeaseGrantAsync(new LeaseGrantRequest { TTL = 3600 });
        await meter.MeasureEachAsync(async _ =>
        {
            var held = await etcd.LockAsync(new V3Lockpb.LockRequest { Name = ByteString.CopyFromUtf8(NewName()), Lease = lease.ID });
            await etcd.UnlockAsync(new V3Lockpb.UnlockRequest { Key = held.Key });
        }, callers);
    }

    private string NewName() => $"name/{Interlocked.Increment(ref _names)}";
}
