using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Consensus.Checkers;
using Akka.Consensus.Checkers.Models;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Clients that take turns on one lock, while another lock is held throughout. Their history is checked at the end.</summary>
internal sealed class LockLoad
{
    private const int Clients = 3;

    private readonly ConcurrentQueue<Operation<LockOp>> _history = new();
    private readonly LockHandle _held;
    private readonly Task _clients;
    private volatile bool _isOver;

    private LockLoad(IReplicatedLocks locks, LockHandle held)
    {
        _held = held;
        _clients = Task.WhenAll(Enumerable.Range(0, Clients).Select(client => RunAsync(locks.Get("load"), client)));
    }

    public static async Task<LockLoad> StartAsync(RealCluster cluster) =>
        new(cluster.Locks, await cluster.Locks.Get("held").AcquireAsync(Patience));

    /// <summary>Waits for further grants.</summary>
    public Task GoesOnAsync()
    {
        var enough = _history.Count + 4 * Clients;
        return UntilAsync(() => _history.Count > enough || _clients.IsCompleted);
    }

    public async Task JudgeAsync(RealCluster cluster)
    {
        await GoesOnAsync();
        _isOver = true;
        await _clients;
        Assert.Equal(Verdict.Legal, LinearizabilityChecker.Check(new FencedMutexModel(), [.. _history]).Verdict);
        Assert.NotEqual(LockState.Lost, _held.State);
        Assert.Equal(_held.Token, Assert.Single((await cluster.Locks.DescribeAsync("held", Patience)).Holders).Token);
    }

    private async Task RunAsync(IReplicatedLock wanted, int client)
    {
        while (!_isOver)
        {
            var asked = Stopwatch.GetTimestamp();
            var held = await wanted.AcquireAsync(Patience);
            _history.Enqueue(new(client, LockOp.Acquire(client, held.Token.Value), asked, Stopwatch.GetTimestamp()));
            await Task.Delay(TimeSpan.FromMilliseconds(20)); // the work under the lock
            asked = Stopwatch.GetTimestamp();
            await held.DisposeAsync();
            _history.Enqueue(new(client, LockOp.Release(client, held.Token.Value), asked, Stopwatch.GetTimestamp()));
        }
    }
}
