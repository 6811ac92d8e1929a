using System.Collections.Concurrent;
using Akka.Consensus.Actors;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>A read or a write that succeeded.</summary>
/// <param name="IsWrite">Whether it is a write.</param>
/// <param name="SentAt">When it was sent.</param>
/// <param name="DoneAt">When the answer came.</param>
internal readonly record struct Success(bool IsWrite, TimeSpan SentAt, TimeSpan DoneAt);

/// <summary>Sends a read and a write in each step of time, without waiting for the answers, and records which succeed and when.</summary>
internal sealed class FailoverTimeline(IReadOnlyList<MapClient> clients)
{
    private const string Key = "probe";

    // The time between two reads, and between two writes.
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<Success> _successes = [];

    /// <summary>Sends reads and writes to the copies in turn until it is told to stop, then waits for the last answers.</summary>
    public async Task RunAsync(CancellationToken over)
    {
        var open = new List<Task>();
        using var timer = new PeriodicTimer(Step);
        for (var number = 1; !over.IsCancellationRequested; number++)
        {
            var client = clients[number % clients.Count];
            open.Add(ProbeAsync(isWrite: false, client.ReadAsync(Key, Patience, CancellationToken.None)));
            open.Add(ProbeAsync(isWrite: true, client.WriteAsync(Key, number, Patience, CancellationToken.None)));
            open.RemoveAll(probe => probe.IsCompleted);
            await timer.WaitForNextTickAsync(CancellationToken.None);
        }

        await Task.WhenAll(open);
    }

    /// <summary>Returns what succeeded around the loss of a node.</summary>
    /// <param name="lostAt">When the node was lost.</param>
    /// <param name="observed">How long to look from then on.</param>
    public FailoverFigures Since(TimeSpan lostAt, TimeSpan observed) => Since([.. _successes], lostAt, observed);

    /// <inheritdoc cref="Since(TimeSpan, TimeSpan)"/>
    public static FailoverFigures Since(IReadOnlyCollection<Success> successes, TimeSpan lostAt, TimeSpan observed)
    {
        var inTime = successes.Where(s => s.DoneAt < lostAt + observed).ToList();
        return new FailoverFigures(FirstOf(isWrite: false), FirstOf(isWrite: true), observed);

        TimeSpan? FirstOf(bool isWrite) => inTime.Where(s => s.IsWrite == isWrite && s.SentAt >= lostAt)
            .Select(s => (TimeSpan?)(s.DoneAt - lostAt)).Min();
    }

    private async Task ProbeAsync(bool isWrite, Task<MapReply> call)
    {
        var sent = Clock.Now;
        if ((await call).Outcome == MapOutcome.Done)
            _successes.Enqueue(new Success(isWrite, sent, Clock.Now));
    }
}
