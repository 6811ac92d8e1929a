using System.Collections.Concurrent;
using System.Globalization;
using Akka.Consensus.Actors;
using Akka.Consensus.Checkers;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Clients that read and write a few registers, each at its copy, and record what they were told.</summary>
internal sealed class HistoryClients(IReadOnlyList<MapClient> clients)
{
    private const int PerCopy = 2;
    private const int Registers = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentQueue<Operation<Access<string, long>>> _history = [];
    private long _value;
    private int _process;

    /// <summary>The registers.</summary>
    public static IReadOnlyList<string> Keys { get; } =
        [.. Enumerable.Range(1, Registers).Select(i => string.Create(CultureInfo.InvariantCulture, $"register-{i}"))];

    /// <summary>What was recorded: each value was written once, and the times are in ticks.</summary>
    public IReadOnlyList<Operation<Access<string, long>>> History => [.. _history];

    /// <summary>Reads and writes until it is told to stop.</summary>
    public Task RunAsync(CancellationToken over) =>
        Task.WhenAll(clients.SelectMany(client => Enumerable.Range(0, PerCopy).Select(_ => RunAsync(client, over))));

    private async Task RunAsync(MapClient client, CancellationToken over)
    {
        var process = Interlocked.Increment(ref _process);
        while (!over.IsCancellationRequested)
        {
            var key = Keys[Random.Shared.Next(Keys.Count)];

            // After a write of unknown outcome, this client counts as a new one: the write may still be going on.
            if (Random.Shared.Next(2) == 0)
                await ReadAsync(client, process, key);
            else if (!await WriteAsync(client, process, key))
                process = Interlocked.Increment(ref _process);
            await Task.Delay(Pause, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReadAsync(MapClient client, int process, string key)
    {
        var call = Clock.Now.Ticks;
        var reply = await client.ReadAsync(key, Patience);
        if (reply.Outcome == MapOutcome.Done)
            _history.Enqueue(new(process, Checkers.Access.Read(key, MapClient.Number(reply.Value)), call, Clock.Now.Ticks));
    }

    /// <returns>Whether the outcome is known.</returns>
    private async Task<bool> WriteAsync(MapClient client, int process, string key)
    {
        var value = Interlocked.Increment(ref _value);
        var call = Clock.Now.Ticks;
        var reply = await client.WriteAsync(key, value, Patience);
        var isKnown = reply.Outcome != MapOutcome.Unknown;
        if (reply.Outcome == MapOutcome.Done || !isKnown)
            _history.Enqueue(new(process, Checkers.Access.Write(key, value), call, isKnown ? Clock.Now.Ticks : Operation.Never));
        return isKnown;
    }
}
