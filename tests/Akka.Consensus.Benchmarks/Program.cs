using System.CommandLine;
using Akka.Consensus.Benchmarks.Peers;
using Akka.Consensus.Cli;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

var seconds = Numbers.Option("--seconds", "How long each load is measured.", 5, 1, 600);
var rounds = Numbers.Option("--rounds", "How often each system is started and measured.", 3, 1, 100);
var picture = new Argument<FileInfo>("FILE") { Description = "The PNG file to write." };

var peers = new Command("peers", "Measure Akka.Consensus, etcd and ZooKeeper in turn, with three members each.") { seconds, rounds };
peers.SetAction((parsed, stop) => PeerComparison.RunAsync(parsed.GetValue(rounds), parsed.GetValue(seconds), stop));

var scaling = new Command("scaling", "Draw throughput by clients, and latency by voters.") { picture, seconds };
scaling.SetAction((parsed, stop) => Scaling.RunAsync(parsed.GetRequiredValue(picture), parsed.GetValue(seconds), stop));

var micro = new Command("micro", "Measure the lock table, the codec and the journal with BenchmarkDotNet.");
micro.SetAction(_ =>
{
    var config = DefaultConfig.Instance.AddJob(Job.ShortRun.WithToolchain(InProcessEmitToolchain.Instance))
        .WithArtifactsPath(Path.Combine(AppContext.BaseDirectory, "results"));
    var summaries = BenchmarkRunner.Run(typeof(Scaling).Assembly, config);
    return summaries.All(s => !s.HasCriticalValidationErrors && s.Reports.All(r => r.Success)) ? ExitCodes.Success : ExitCodes.Failure;
});

return await new RootCommand("The benchmarks of Akka.Consensus, for Linux.") { peers, scaling, micro }.Parse(args).InvokeAsync();
