using System.CommandLine;
using Akka.Consensus.Benchmarks.Bank.Driver;
using Akka.Consensus.Benchmarks.Bank.Members;
using Akka.Consensus.Cli;

namespace Akka.Consensus.Benchmarks.Bank;

/// <summary><c>bank</c> and its subcommands.</summary>
internal static class BankCommand
{
    private static readonly Option<int> WarmUp = Positive("--warm-up", "Seconds of load before the first row.", 54);
    private static readonly Option<int> Length = Positive("--length", "Seconds that each row is measured in a round.", 4);
    private static readonly Option<int> Rounds = Positive("--rounds", "How often the systems take turns.", 5);
    private static readonly Option<string> Hocon = new("--hocon") { Description = "Overrides Akka's configuration." };
    private static readonly Option<string> Npgsql = new("--npgsql") { Description = "Is appended to the connection string." };

    public static Command Create()
    {
        var systems = Choice("--systems", "What to measure. 'seats', 'tags' and 'mariadb' are variants of 'paxos'.",
            [Member.Orleans, "two-phase", "paxos"], [.. Member.Systems.Keys]);
        var rows = Choice("--rows", "Callers/accounts. 'mixed' has nine commands for each transfer. Orleans runs only the default rows.",
            [.. Load.Rows.Keys.Where(row => Load.Rows[row] is { HasTransfers: true, Call: null })],
            [.. Load.Rows.Keys.Where(row => Load.Rows[row].HasTransfers)]);
        var others = new Option<string[]>("--beside")
        {
            Description = "The programs of other builds of this benchmark. Each runs our chosen systems too, or else 'paxos'.",
            AllowMultipleArgumentsPerToken = true,
        };
        var bank = new Command("bank", "Measure transfers between accounts on three processes and PostgreSQL, beside Orleans.")
        {
            systems, rows, WarmUp, Length, Rounds, Hocon, Npgsql, others, CreateCommands(), CreateOverload(), CreateSoak(),
        };
        bank.SetAction(async (parsed, stop) =>
        {
            var chosen = parsed.GetRequiredValue(systems);
            List<Deployment> deployments =
            [
                .. chosen.Select(system => new Deployment(system, stop)),
                .. from program in parsed.GetValue(others) ?? []
                   from system in chosen.Except([Member.Orleans]).DefaultIfEmpty("paxos")
                   select new Deployment(system, stop, Path.GetFullPath(program)),
            ];
            try
            {
                foreach (var deployment in deployments)
                    await StartAsync(deployment, parsed);
                return await CompareAsync(parsed, rows, [.. deployments.Select(each => new Contender(each.System, each))]);
            }
            finally
            {
                deployments.ForEach(deployment => deployment.Dispose());
            }
        });
        return bank;
    }

    private static Command CreateCommands()
    {
        var rows = Choice("--rows", "Callers/accounts.", [.. Load.Rows.Keys.Where(row => !Load.Rows[row].HasTransfers)]);
        var commands = new Command("commands", "Measure deposits by RunCommand, beside a plain persistent actor in the same processes.")
        {
            rows, WarmUp, Length, Rounds, Hocon, Npgsql,
        };
        commands.SetAction(async (parsed, stop) =>
        {
            using var deployment = new Deployment("paxos", stop);
            await StartAsync(deployment, parsed);
            return await CompareAsync(parsed, rows,
                [new("Persist", deployment, AkkaBank.PlainRegion), new("RunCommand", deployment, AkkaBank.Region)]);
        });
        return commands;
    }

    private static Command CreateOverload()
    {
        var rows = Choice("--rows", "What is called. 'locks' and 'transactions' stand for two rows each.", [.. OpenLoad.Rows.Keys],
            "locks", "transactions");
        var times = new Option<int[]>("--times")
        {
            Description = "The arrival rates, as multiples of the capacity.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [1, 3, 10],
        };
        times.Validators.Add(given =>
        {
            if (given.Tokens.Any(token => int.TryParse(token.Value, out var number) && number < 1))
                given.AddError("--times must be at least 1.");
        });
        var settle = Positive("--settle", "Seconds of overload before it is measured.", 13);
        var length = Positive("--length", "Seconds that the capacity and each rate are measured.", 3);
        var overload = new Command("overload", "Measure locks and transactions that arrive at a fixed rate, whatever the answers.")
        {
            rows, times, settle, length, Hocon, Npgsql,
        };
        overload.SetAction(async (parsed, stop) =>
        {
            var given = parsed.GetRequiredValue(rows);
            var chosen = OpenLoad.Rows.Keys.Where(row => given.Contains(row) || given.Contains(row.Split('/')[0]));
            using var deployment = new Deployment("paxos", stop);
            await StartAsync(deployment, parsed);
            var run = new Overload(deployment, parsed.GetRequiredValue(times), parsed.GetValue(settle), parsed.GetValue(length));
            return await run.RunAsync(chosen) ? ExitCodes.Success : ExitCodes.Failure;
        });
        return overload;
    }

    private static Command CreateSoak()
    {
        var system = new Option<string>("--system") { Description = "What to measure.", DefaultValueFactory = _ => "paxos" }
            .AcceptOnlyFromAmong([.. Member.Systems.Keys.Except([Member.Orleans])]);
        var row = new Option<string>("--row") { Description = "Callers/accounts.", DefaultValueFactory = _ => "64/1000/spread" }
            .AcceptOnlyFromAmong([.. Load.Rows.Keys.Where(name => Load.Rows[name] is { CommandsInTen: 0, Call: null })]);
        var length = Positive("--length", "Seconds of load.", 600);
        var interval = Positive("--interval", "Seconds between two lines.", 10);
        var pause = Positive("--pause", "Seconds for which a member is paused.", 5);
        var from = new Option<FileInfo>("--from") { Description = "Begin with another build's program, and upgrade each member in turn." };
        var steady = new Option<bool>("--steady") { Description = "Kill and pause no member." };
        var soak = new Command("soak", "Run transfers at the full rate. Kill a member after a third, and pause another after two thirds.")
        {
            system, row, length, interval, pause, steady, from, Hocon, Npgsql,
        };
        soak.SetAction(async (parsed, stop) =>
        {
            using var deployment = new Deployment(parsed.GetRequiredValue(system), stop, parsed.GetValue(from)?.FullName);
            await StartAsync(deployment, parsed);
            var run = new Soak(deployment, parsed.GetRequiredValue(row), TimeSpan.FromSeconds(parsed.GetValue(pause)), stop)
            {
                HasFaults = !parsed.GetValue(steady),
            };
            return await run.RunAsync(parsed.GetValue(length), parsed.GetValue(interval)) ? ExitCodes.Success : ExitCodes.Failure;
        });
        return soak;
    }

    private static Task StartAsync(Deployment deployment, ParseResult parsed) =>
        deployment.StartAsync(parsed.GetValue(Hocon) ?? "", parsed.GetValue(Npgsql) ?? "");

    private static async Task<int> CompareAsync(ParseResult parsed, Option<string[]> rows, Contender[] contenders)
    {
        var comparison =
            new Comparison(parsed.GetRequiredValue(rows), parsed.GetValue(WarmUp), parsed.GetValue(Length), parsed.GetValue(Rounds));
        return await comparison.RunAsync(contenders) ? ExitCodes.Success : ExitCodes.Failure;
    }

    private static Option<string[]> Choice(string name, string description, string[] usual, params string[] others) =>
        new Option<string[]>(name) { Description = description, AllowMultipleArgumentsPerToken = true, DefaultValueFactory = _ => usual }
            .AcceptOnlyFromAmong([.. usual.Union(others)]);

    private static Option<int> Positive(string name, string description, int usual) => Numbers.Option(name, description, usual, 1, 100_000);
}
