using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text.Json;
using Akka.Consensus.Core.AtomicCommit;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>What a member runs. Its system is a key of <see cref="Member.Systems"/>.</summary>
internal sealed record MemberSetup(string System, int Index, int FirstPort, string Connection, string Hocon, string GroupKey)
{
    public const int Count = 3;
}

/// <summary>One process of the bank. It answers each line of its standard input with a line of JSON.</summary>
internal static class Member
{
    public const string Command = "member";
    public const string Orleans = "orleans";
    public const string MariaDb = "mariadb";

    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static readonly Dictionary<string, Func<MemberSetup, IBank>> Systems = new()
    {
        [Orleans] = setup => new OrleansBank(setup),
        ["two-phase"] = setup => new AkkaBank(setup, CommitProtocol.TwoPhase),
        ["paxos"] = setup => new AkkaBank(setup, CommitProtocol.PaxosCommit),
        ["seats"] = setup => new AkkaBank(setup, CommitProtocol.PaxosCommit) { HasSeats = true },
        ["tags"] = setup => new AkkaBank(setup, CommitProtocol.PaxosCommit) { HasTags = true },
        [MariaDb] = setup => new AkkaBank(setup, CommitProtocol.PaxosCommit),
    };

    private static long _voterRows;
    private static SteadyLoad? _steady;

    public static async Task RunAsync(MemberSetup setup)
    {
        var answers = Console.Out;
        Console.SetOut(Console.Error);
        using var listener = CountVoterRows();
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Logging.AddSimpleConsole(options => options.SingleLine = true).SetMinimumLevel(LogLevel.Warning);
        var bank = Systems[setup.System](setup);
        await bank.StartAsync(builder);

        // Reading the console blocks, and must not take a thread from the pool.
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
            await answers.WriteLineAsync(JsonSerializer.Serialize(await AnswerAsync(bank, setup.Index, line)));
    }

    private static async Task<object> AnswerAsync(IBank bank, int index, string command)
    {
        switch (command.Split(' '))
        {
            case ["prepare"]:
                await bank.CreateTablesAsync();
                return true;
            case ["join"]:
                while (await bank.CountMembersAsync() < MemberSetup.Count)
                    await Task.Delay(100);
                return true;
            case ["region", var name]:
                ((AkkaBank)bank).UseRegion(name);
                return true;
            case ["load", var row, var seconds]:
                return await Load.Rows[row].RunAsync(bank, TimeSpan.FromSeconds(Number(seconds)), index);
            case ["capacity", var row, var seconds]:
                return await OpenLoad.Rows[row].MeasureCapacityAsync((AkkaBank)bank, TimeSpan.FromSeconds(Number(seconds)));
            case ["arrivals", var row, var rate, var settle, var length]:
                return await OpenLoad.Rows[row].RunAsync((AkkaBank)bank, Number(rate), TimeSpan.FromSeconds(Number(settle)),
                    TimeSpan.FromSeconds(Number(length)));
            case ["begin", var row]:
                _steady = new SteadyLoad((AkkaBank)bank, Load.Rows[row], index);
                return true;
            case ["sample"]:
                return _steady!.TakeSample();
            case ["end"]:
                return await _steady!.EndAsync();
            case ["sum"]:
                var sum = 0L;
                foreach (var accounts in Enumerable.Range(0, Load.RevenueAccount + 1).Chunk(64))
                    sum += (await Task.WhenAll(accounts.Select(bank.BalanceAsync))).Sum();
                return sum;
            case ["rows-query"]:
                return bank.RowsQuery;
            case ["voter-rows"]:
                return Interlocked.Read(ref _voterRows);
            case ["allocated"]:
                return GC.GetTotalAllocatedBytes();
            default:
                throw new ArgumentException($"There is no command '{command}'.", nameof(command));
        }
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static MeterListener CountVoterRows()
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Name == "akka.consensus.journal.write.duration")
                    self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) => Interlocked.Increment(ref _voterRows));
        listener.Start();
        return listener;
    }
}
