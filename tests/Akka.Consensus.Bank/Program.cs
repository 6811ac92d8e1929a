using System.CommandLine;
using System.Text.Json;
using Akka.Consensus.Bank.Driver;
using Akka.Consensus.Bank.Members;

if (args is [Member.Command, var setup])
{
    await Member.RunAsync(JsonSerializer.Deserialize<MemberSetup>(setup)!);
    return 0;
}

var systems = Choice("--systems", "What to measure.", [.. Member.Systems.Keys]);
var rows = Choice("--rows", "Callers/accounts.", [.. Load.Rows.Keys]);
var warmUp = Positive("--warm-up", "Seconds of load before the first row.", 54);
var length = Positive("--length", "Seconds that each row is measured in a round.", 4);
var rounds = Positive("--rounds", "How often the systems take turns.", 5);
var hocon = new Option<string>("--hocon") { Description = "Overrides Akka's configuration.", DefaultValueFactory = _ => "" };
var npgsql = new Option<string>("--npgsql") { Description = "Is appended to the connection string.", DefaultValueFactory = _ => "" };
var root = new RootCommand("Transfers between accounts on three processes and PostgreSQL, beside Orleans. Needs Linux.")
{
    systems, rows, warmUp, length, rounds, hocon, npgsql,
};
root.SetAction(async (parsed, stop) =>
{
    var comparison =
        new Comparison(parsed.GetRequiredValue(rows), parsed.GetValue(warmUp), parsed.GetValue(length), parsed.GetValue(rounds));
    var deployments = parsed.GetRequiredValue(systems).Select(system => new Deployment(system, stop)).ToList();
    try
    {
        foreach (var deployment in deployments)
            await deployment.StartAsync(parsed.GetRequiredValue(hocon), parsed.GetRequiredValue(npgsql));
        return await comparison.RunAsync(deployments) ? 0 : 1;
    }
    finally
    {
        deployments.ForEach(deployment => deployment.Dispose());
    }
});
return await root.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });

static Option<string[]> Choice(string name, string description, string[] all) =>
    new Option<string[]>(name) { Description = description, AllowMultipleArgumentsPerToken = true, DefaultValueFactory = _ => all }
        .AcceptOnlyFromAmong(all);

static Option<int> Positive(string name, string description, int byDefault)
{
    var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => byDefault };
    option.Validators.Add(given =>
    {
        if (given.Tokens is [var token] && int.TryParse(token.Value, out var seconds) && seconds < 1)
            given.AddError($"{name} must be at least 1.");
    });
    return option;
}
