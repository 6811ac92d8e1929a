using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Akka.Consensus.Benchmarks;
using Akka.Consensus.Benchmarks.Bank;
using Akka.Consensus.Benchmarks.Bank.Members;
using Akka.Consensus.Benchmarks.Breadth;
using Akka.Consensus.Benchmarks.Database;
using Akka.Consensus.Benchmarks.Peers;
using Akka.Consensus.Benchmarks.StateMachines;
using Akka.Consensus.Cli;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

// The nodes of `state-machines` are this program, which has their state machines.
if (args is ["node", ..])
    return Akka.Consensus.Cli.Program.Main(args);

// So are the applications of `peers`.
if (args is [Embedded.WithDefaults or Embedded.WithThreads or DotNextRaft.Kind, var index, var port, var folder])
{
    var invariant = CultureInfo.InvariantCulture;
    var place = new Applications.Place(int.Parse(index, invariant), int.Parse(port, invariant), folder);
    await (args[0] switch
    {
        DotNextRaft.Kind => DotNextRaft.RunAsync(place),
        _ => Embedded.RunAsync(args[0], place),
    });
    return ExitCodes.Success;
}

if (args is [Replica.Command, var kind])
{
    Replica.Run(Enum.Parse<LockKind>(kind));
    return ExitCodes.Success;
}

// And the members of `bank`.
if (args is [Member.Command, var setup])
{
    await Member.RunAsync(JsonSerializer.Deserialize<MemberSetup>(setup)!);
    return ExitCodes.Success;
}

var seconds = Numbers.Option("--seconds", "How long each load is measured.", 5, 1, 600);
var rounds = Numbers.Option("--rounds", "How often each system is started and measured.", 3, 1, 100);

var peers = new Command("peers", "Measure Akka.Consensus, etcd, ZooKeeper and dotNext in turn, three members each.") { seconds, rounds };
peers.SetAction((parsed, stop) => PeerComparison.RunAsync(parsed.GetValue(rounds), parsed.GetValue(seconds), stop));

var locks = new Command("locks", "Measure only the main rows of embedded voters, etcd and ZooKeeper.") { seconds, rounds };
locks.SetAction((parsed, stop) => PeerComparison.RunLocksAsync(parsed.GetValue(rounds), parsed.GetValue(seconds), stop));
peers.Add(locks);

var baseline = new Option<FileInfo>("--baseline") { Description = "The executable of this program from another commit, to compare with." }
    .AcceptExistingOnly();
var oneClient = new Command("one-client", "Measure only one client, cold and warm, beside etcd.") { seconds, rounds, baseline };
oneClient.SetAction((parsed, stop) =>
    PeerComparison.RunOneClientAsync(parsed.GetValue(baseline)?.FullName, parsed.GetValue(rounds), parsed.GetValue(seconds), stop));
peers.Add(oneClient);

var basePort = new Option<int?>("--base-port") { Description = "The first port of the members. By default, free ports are chosen." };
var watches = new Command("watches", "Measure only the cost and the delay of watches, beside etcd.") { seconds, rounds, basePort };
watches.SetAction((parsed, stop) =>
    PeerComparison.RunWatchesAsync(parsed.GetValue(rounds), parsed.GetValue(seconds), parsed.GetValue(basePort), stop));
peers.Add(watches);

var cold = new Command("cold-start", "Measure only a new group and a restarted member, beside etcd.") { rounds };
cold.SetAction((parsed, stop) => PeerComparison.RunColdStartAsync(parsed.GetValue(rounds), stop));
peers.Add(cold);

var sessions = new Command("sessions", "Measure only clients with a session each, beside etcd.") { seconds, rounds };
sessions.SetAction((parsed, stop) => PeerComparison.RunSessionsAsync(parsed.GetValue(rounds), parsed.GetValue(seconds), stop));
peers.Add(sessions);

var postgres = new Argument<string?>("CONNECTION")
{
    Description = "Connects to PostgreSQL over TCP, as a user who may create databases. By default, a temporary server is started.",
    Arity = ArgumentArity.ZeroOrOne,
};
var brief = Numbers.Option("--seconds", "How long each row is measured.", 3, 1, 600);
var database = new Command("database", "Measure AddConsensus beside an advisory lock and a lease row.") { postgres, brief, rounds };
database.SetAction(async (parsed, stop) =>
{
    var given = parsed.GetValue(postgres);
    using var own = given is null ? new DurableDatabase(FreePorts.Take(1)) : null;
    await new DatabaseComparison(given ?? own!.Connection, parsed.GetValue(brief), stop).RunAsync(parsed.GetValue(rounds));
});
peers.Add(database);

var mebibytes = Numbers.Option("--mebibytes", "The size of the large states.", 100, 10, 120);
var part = new Option<string>("--only") { Description = "Run one part." }.AcceptOnlyFromAmong("busy", "json", "map", "heap");
var machines = new Command("state-machines", "Measure how long a lock waits beside a busy or a large state machine.") { mebibytes, part };
machines.SetAction((parsed, stop) => Bystanders.RunAsync(parsed.GetValue(mebibytes), parsed.GetValue(part), stop));

var console = new Command("console", "Measure what an open console costs, and its first page with a million locks.") { seconds, rounds };
console.SetAction((parsed, stop) => ConsoleCost.RunAsync(parsed.GetValue(rounds), parsed.GetValue(seconds), stop));

var rows = new Option<string>("--only") { Description = "Run the rows whose names match this regular expression." };
var breadth = new Command("breadth", "Measure the processor time of each feature at two sizes, beside etcd.") { rows, rounds };
breadth.SetAction((parsed, stop) => BreadthTable.RunAsync(parsed.GetValue(rows) ?? "", parsed.GetValue(rounds), stop));

var micro = new Command("micro", "Measure the lock table, the codec and the journal with BenchmarkDotNet.");
micro.SetAction(_ =>
{
    var config = DefaultConfig.Instance.AddJob(Job.ShortRun.WithToolchain(InProcessEmitToolchain.Instance))
        .WithArtifactsPath(Path.Combine(AppContext.BaseDirectory, "results"));
    var summaries = BenchmarkRunner.Run(typeof(BankCommand).Assembly, config);
    return summaries.All(s => !s.HasCriticalValidationErrors && s.Reports.All(r => r.Success)) ? ExitCodes.Success : ExitCodes.Failure;
});

var root = new RootCommand("The benchmarks of Akka.Consensus, for Linux.")
{
    peers, BankCommand.Create(), machines, console, breadth, micro,
};

// After Ctrl+C, a benchmark needs time to stop its members and its database.
return await root.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });
