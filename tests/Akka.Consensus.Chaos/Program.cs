using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Akka.Consensus.Chaos;
using Akka.Consensus.Chaos.Application;
using Akka.Consensus.Chaos.Driver;

if (args is [Member.Command, var index, var layout])
{
    await new Member(JsonSerializer.Deserialize<Layout>(layout)!, int.Parse(index, CultureInfo.InvariantCulture)).RunAsync();
    return Environment.ExitCode;
}

var seeds = new Argument<int[]>("SEED") { Description = "By default, one random seed.", DefaultValueFactory = _ => [Random.Shared.Next()] };
var seconds = new Option<int>("--seconds") { Description = "How long each seed injects faults.", DefaultValueFactory = _ => 180 };
seconds.Validators.Add(RequirePositive);
var seeded = new Command("seeds", "Inject overlapping faults that a seed generates.") { seeds, seconds };
seeded.SetAction(parsed => RunEachAsync(parsed.GetRequiredValue(seeds), seed => seed % 11 == 0
    ? SeededSeats.RunAsync(seed, parsed.GetValue(seconds))
    : SeededRun.RunAsync(seed, parsed.GetValue(seconds))));

var scenarios = Scenarios.All.ToDictionary(scenario => scenario.Name);
var names = new Argument<string[]>("NAME") { DefaultValueFactory = _ => [.. scenarios.Keys] }.AcceptOnlyFromAmong([.. scenarios.Keys]);
var plain = new Option<bool>("--plain") { Description = "Run each scenario with plain Akka too, and compare the figures." };
var noPlain = new Option<bool>("--no-plain") { Description = "Run only with Akka.Consensus. This is the default." };
var rounds = new Option<int>("--rounds") { Description = "How often each scenario runs.", DefaultValueFactory = _ => 1 };
rounds.Validators.Add(RequirePositive);
var named = new Command("scenarios", "Run named faults.") { names, plain, noPlain, rounds };
named.SetAction(parsed => RunEachAsync(parsed.GetRequiredValue(names),
    name => scenarios[name].CompareAsync(parsed.GetValue(plain) && !parsed.GetValue(noPlain), parsed.GetValue(rounds))));

var list = new Command("list", "Print the names of the scenarios.");
list.SetAction(_ => Console.WriteLine(string.Join('\n', scenarios.Keys)));

var root = new RootCommand("The chaos test for applications, on real processes. Linux only.") { seeded, named, list };
return await root.Parse(args).InvokeAsync();

static void RequirePositive(OptionResult given)
{
    if (given.GetValueOrDefault<int>() < 1)
        given.AddError($"{given.Option.Name} must be at least 1.");
}

async Task<int> RunEachAsync<T>(T[] items, Func<T, Task<bool>> passes)
{
    const string Isolated = "CHAOS_IS_ISOLATED";
    if (Environment.GetEnvironmentVariable(Isolated) is null)
    {
        // In namespaces of its own, no fault reaches the host's network. No member outlives the driver, which is their process 1.
        string[] asRoot = Environment.IsPrivilegedProcess ? [] : ["--map-root-user"];
        using var driver = Process.Start("unshare", [.. asRoot, "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec",
            $"mount -t tmpfs none /run; PATH=$PATH:/usr/sbin {Isolated}=1 exec \"$@\"", "sh", MemberProcess.Executable, .. args]);
        AppDomain.CurrentDomain.ProcessExit += KillDriver;
        await driver.WaitForExitAsync();
        AppDomain.CurrentDomain.ProcessExit -= KillDriver;
        return driver.ExitCode;

        void KillDriver(object? sender, EventArgs e) => driver.Kill();
    }

    var hasPassed = true;
    foreach (var item in items)
        hasPassed &= await passes(item);
    return hasPassed ? 0 : 1;
}
