using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Akka.Consensus.Bank.Driver;
using Akka.Consensus.Bank.Members;

if (args is [Member.Command, var setup])
{
    await Member.RunAsync(JsonSerializer.Deserialize<MemberSetup>(setup)!);
    return 0;
}

var systems = Choice("--systems", "What to measure.", [.. Member.Systems.Keys]);
var rows = Choice("--rows", "Callers/accounts. 'mixed' has nine commands for each transfer.",
    [.. Load.Rows.Keys.Where(row => Load.Rows[row].HasTransfers)]);
var warmUp = Positive("--warm-up", "Seconds of load before the first row.", 54);
var length = Positive("--length", "Seconds that each row is measured in a round.", 4);
var rounds = Positive("--rounds", "How often the systems take turns.", 5);
var hocon = new Option<string>("--hocon") { Description = "Overrides Akka's configuration.", DefaultValueFactory = _ => "" };
var npgsql = new Option<string>("--npgsql") { Description = "Is appended to the connection string.", DefaultValueFactory = _ => "" };
var others = new Option<string[]>("--beside")
{
    Description = "The programs of other builds of this benchmark, whose Paxos Commit takes turns too.",
    AllowMultipleArgumentsPerToken = true,
};
var root = new RootCommand("Transfers between accounts on three processes and PostgreSQL, beside Orleans. Needs Linux.")
{
    systems, rows, warmUp, length, rounds, hocon, npgsql, others,
};
root.SetAction(async (parsed, stop) =>
{
    var comparison =
        new Comparison(parsed.GetRequiredValue(rows), parsed.GetValue(warmUp), parsed.GetValue(length), parsed.GetValue(rounds));
    var deployments = parsed.GetRequiredValue(systems).Select(system => new Deployment(system, stop))
        .Concat((parsed.GetValue(others) ?? []).Select(program => new Deployment("paxos", stop, Path.GetFullPath(program)))).ToList();
    try
    {
        foreach (var deployment in deployments)
            await deployment.StartAsync(parsed.GetRequiredValue(hocon), parsed.GetRequiredValue(npgsql));
        return await comparison.RunAsync([.. deployments.Select(deployment => new Contender(deployment.System, deployment))]) ? 0 : 1;
    }
    finally
    {
        deployments.ForEach(deployment => deployment.Dispose());
    }
});

var commandRows = Choice("--rows", "Callers/accounts.", [.. Load.Rows.Keys.Where(row => !Load.Rows[row].HasTransfers)]);
var commands = new Command("commands", "Deposits through RunCommand, beside a plain persistent actor in the same processes.")
{
    commandRows, warmUp, length, rounds, hocon, npgsql,
};
commands.SetAction(async (parsed, stop) =>
{
    var comparison =
        new Comparison(parsed.GetRequiredValue(commandRows), parsed.GetValue(warmUp), parsed.GetValue(length), parsed.GetValue(rounds));
    using var deployment = new Deployment("paxos", stop);
    await deployment.StartAsync(parsed.GetRequiredValue(hocon), parsed.GetRequiredValue(npgsql));
    Contender[] contenders = [new("Persist", deployment, AkkaBank.PlainRegion), new("RunCommand", deployment, AkkaBank.Region)];
    return await comparison.RunAsync(contenders) ? 0 : 1;
});
root.Add(commands);

var loads = Choice("--rows", "What is called. 'locks' and 'transactions' stand for two rows each.", [.. OpenLoad.Rows.Keys],
    "locks", "transactions");
var times = new Option<int[]>("--times")
{
    Description = "The arrival rates, as multiples of the capacity.",
    AllowMultipleArgumentsPerToken = true,
    DefaultValueFactory = _ => [1, 3, 10],
};
times.Validators.Add(RequirePositive);
var settle = Positive("--settle", "Seconds of overload before it is measured.", 13);
var window = Positive("--length", "Seconds that the capacity and each rate are measured.", 3);
var overload = new Command("overload", "Locks and transactions that arrive at a fixed rate, whatever the answers.")
{
    loads, times, settle, window, hocon, npgsql,
};
overload.SetAction(async (parsed, stop) =>
{
    var given = parsed.GetRequiredValue(loads);
    var chosen = OpenLoad.Rows.Keys.Where(row => given.Contains(row) || given.Contains(row.Split('/')[0]));
    using var deployment = new Deployment("paxos", stop);
    await deployment.StartAsync(parsed.GetRequiredValue(hocon), parsed.GetRequiredValue(npgsql));
    var run = new Overload(deployment, parsed.GetRequiredValue(times), parsed.GetValue(settle), parsed.GetValue(window));
    return await run.RunAsync(chosen) ? 0 : 1;
});
root.Add(overload);
return await root.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });

static Option<string[]> Choice(string name, string description, string[] all, params string[] groups) =>
    new Option<string[]>(name) { Description = description, AllowMultipleArgumentsPerToken = true, DefaultValueFactory = _ => all }
        .AcceptOnlyFromAmong([.. all, .. groups]);

static Option<int> Positive(string name, string description, int byDefault)
{
    var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => byDefault };
    option.Validators.Add(RequirePositive);
    return option;
}

static void RequirePositive(OptionResult given)
{
    if (given.Tokens.Any(token => int.TryParse(token.Value, out var number) && number < 1))
        given.AddError($"{given.Option.Name} must be at least 1.");
}
