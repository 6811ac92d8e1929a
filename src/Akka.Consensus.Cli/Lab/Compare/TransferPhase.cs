using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Moves money between accounts, and checks meanwhile and afterwards that the total stays the same.</summary>
internal sealed class TransferPhase
{
    private const int Accounts = 8;
    private const long Balance = 100;
    private const int Clerks = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LastPatience = TimeSpan.FromSeconds(10);

    // Without pauses, every audit would fail because of a transfer.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(15);

    private readonly IReadOnlyList<MapClient> _clients;
    private readonly string _prefix;
    private int _transfers;
    private int _audits;
    private int _wrong;

    private TransferPhase(IReadOnlyList<MapClient> clients, string prefix) => (_clients, _prefix) = (clients, prefix);

    /// <summary>Measures transfers with all clients at one copy, then with clients at every copy.</summary>
    /// <param name="copies">The copies.</param>
    /// <param name="time">How long each of the two takes.</param>
    /// <param name="stop">Ends it early.</param>
    public static async Task<TransactionFigures> MeasureAsync(CopySet copies, TimeSpan time, CancellationToken stop)
    {
        var serving = await copies.FindServingAsync(stop);
        var attempt = new MapCall { Operation = MapOperation.Transact, Writes = { Entry("probe", 0, 1) } };
        var probe = await serving.CallAsync(attempt, Patience, stop);
        if (probe.Outcome == MapOutcome.Unsupported)
            return new TransactionFigures(probe.Text, null, null);
        return new TransactionFigures(null,
            await new TransferPhase([serving], "one").RunAsync(time, stop),
            await new TransferPhase(copies.Clients, "all").RunAsync(time, stop));
    }

    private async Task<TransferFigures> RunAsync(TimeSpan time, CancellationToken stop)
    {
        for (var account = 0; account < Accounts; account++)
            await OpenAsync(NameOf(account), stop);
        var clock = Stopwatch.StartNew();
        await Task.WhenAll([.. Enumerable.Range(0, Clerks).Select(i => RepeatAsync(_clients[i % _clients.Count], TransferAsync)),
            RepeatAsync(_clients[^1], AuditAsync)]);
        clock.Restart();
        var audited = _audits;
        while (_audits == audited && clock.Elapsed < LastPatience)
            await AuditAsync(_clients[0], stop);
        return new TransferFigures(_transfers, _audits, _wrong);

        async Task RepeatAsync(MapClient client, Func<MapClient, CancellationToken, Task> work)
        {
            while (clock.Elapsed < time || (_transfers == 0 && clock.Elapsed < LastPatience))
            {
                await work(client, stop);
                await Task.Delay(Pause, stop);
            }
        }
    }

    private async Task OpenAsync(string account, CancellationToken stop)
    {
        while ((await _clients[0].WriteAsync(account, Balance, Patience, stop)).Outcome != MapOutcome.Done)
            await Task.Delay(Pause, stop);
    }

    private async Task TransferAsync(MapClient client, CancellationToken stop)
    {
        var from = Random.Shared.Next(Accounts);
        var to = (from + Random.Shared.Next(1, Accounts)) % Accounts;
        if (await ReadAsync(client, [from, to], stop) is not [var source, var target])
            return;
        var amount = Random.Shared.Next(1, 10);
        var transfer = new MapCall
        {
            Operation = MapOperation.Transact,
            Reads = { source, target },
            Writes =
            {
                Entry(source.Key, 0, MapClient.Number(source.Value) - amount),
                Entry(target.Key, 0, MapClient.Number(target.Value) + amount),
            },
        };
        if ((await client.CallAsync(transfer, Patience, stop)).Outcome == MapOutcome.Done)
            Interlocked.Increment(ref _transfers);
    }

    /// <summary>Reads all accounts, and counts if the map confirms that they had these values at one time.</summary>
    private async Task AuditAsync(MapClient client, CancellationToken stop)
    {
        if (await ReadAsync(client, Enumerable.Range(0, Accounts), stop) is not { } entries)
            return;
        var total = entries.Sum(e => MapClient.Number(e.Value));
        var audit = new MapCall { Operation = MapOperation.Transact, Reads = { entries } };
        if ((await client.CallAsync(audit, Patience, stop)).Outcome != MapOutcome.Done)
            return;
        _audits++;
        if (total != Accounts * Balance)
            _wrong++;
    }

    /// <summary>Reads some accounts at the same time; null if one of the reads failed.</summary>
    private async Task<MapEntry[]?> ReadAsync(MapClient client, IEnumerable<int> accounts, CancellationToken stop)
    {
        var entries = await Task.WhenAll(accounts.Select(async account =>
        {
            var key = NameOf(account);
            var read = await client.CallAsync(new MapCall { Operation = MapOperation.ReadLatest, Key = key }, Patience, stop);
            return read.Outcome == MapOutcome.Done ? new MapEntry { Key = key, Value = read.Value, Version = read.Version } : null;
        }));
        return entries.Contains(null) ? null : [.. entries.OfType<MapEntry>()];
    }

    private string NameOf(int account) => string.Create(CultureInfo.InvariantCulture, $"{_prefix}/account-{account}");

    private static MapEntry Entry(string key, long version, long value) =>
        new() { Key = key, Version = version, Value = MapClient.Bytes(value) };
}
