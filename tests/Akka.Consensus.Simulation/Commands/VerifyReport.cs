using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using Akka.Consensus.Simulation.Campaigns;
using Akka.Consensus.Simulation.Kit;
using Process = System.Diagnostics.Process;

namespace Akka.Consensus.Simulation.Commands;

/// <summary><c>verify</c>: runs each seed in two processes, which hash strings differently. Every trace must be the same in both.</summary>
internal sealed class VerifyReport(TextWriter output, CancellationToken cancelled)
{
    public int Verify(Subject subject, ulong from, ulong seeds)
    {
        using var first = Start(subject, from, seeds);
        using var second = Start(subject, from, seeds);
        var same = Compare(first.StandardOutput, second.StandardOutput, seeds);
        Stop(first);
        Stop(second);
        output.Line($"{same:N0} of {seeds:N0} seeds gave the same trace in two processes");
        if (cancelled.IsCancellationRequested)
            return ExitCodes.Interrupted;
        return same == seeds ? ExitCodes.Fine : ExitCodes.Wrong;
    }

    /// <summary>Compares the output of two processes line by line, as it arrives.</summary>
    /// <returns>The number of lines that are equal in both.</returns>
    public ulong Compare(TextReader first, TextReader second, ulong lines)
    {
        var progress = new Progress();
        var same = 0UL;
        for (var compared = 1UL; compared <= lines && !cancelled.IsCancellationRequested; compared++)
        {
            var (one, other) = (first.ReadLine(), second.ReadLine());
            if (one == other && one is not null)
                same++;
            else
                output.Line($"DIFFERENT: '{one ?? "nothing"}' and '{other ?? "nothing"}'");
            if (one is null || other is null)
                break;
            var done = compared;
            progress.Say(() => $"{done:N0} of {lines:N0} seeds");
        }

        return same;
    }

    /// <summary>Runs in each child process: prints one line per seed, with the seed and the hash of its trace.</summary>
    public static int PrintHashes(Subject subject, CampaignOptions options, TextWriter output, CancellationToken cancelled)
    {
        var campaign = new Campaign(subject, options with { IsHashed = true }, cancelled)
        {
            Told = (run, _) => output.Line($"{run.Seed} {run.Hash!.Value:x16}"),
        };
        campaign.Run();
        return ExitCodes.Fine;
    }

    private static Process Start(Subject subject, ulong from, ulong seeds)
    {
        var start = new ProcessStartInfo(Host()) { RedirectStandardOutput = true };
        start.ArgumentList.Add(Assembly.GetExecutingAssembly().Location);
        var parallel = (ulong)Math.Max(1, Environment.ProcessorCount / 2);
        var line = $"{subject.Name} hashes --from {Text(from)} --seeds {Text(seeds)} --parallel {Text(parallel)}{subject.Options}";
        foreach (var word in line.Trim().Split(' '))
            start.ArgumentList.Add(word);
        return Process.Start(start)!;
    }

    /// <summary>The host that runs this assembly: the current host, if that is dotnet itself.</summary>
    private static string Host()
    {
        if (Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") is { Length: > 0 } host)
            return host;
        return Path.GetFileNameWithoutExtension(Environment.ProcessPath) is "dotnet" ? Environment.ProcessPath! : "dotnet";
    }

    private static void Stop(Process process)
    {
        if (!process.HasExited)
            process.Kill();
        process.WaitForExit();
    }

    private static string Text(ulong number) => number.ToString(CultureInfo.InvariantCulture);
}
