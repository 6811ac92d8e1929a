using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Simulation.Campaigns;
using Akka.Consensus.Simulation.Commands;
using Akka.Consensus.Simulation.Kit;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>The tests shared by all simulator subjects: campaigns, mutants and determinism.</summary>
public abstract class SubjectSpec
{
    private static readonly ConcurrentDictionary<Type, Lazy<CampaignResult>> Campaigns = [];

    private readonly Subject _subject;
    private readonly ulong _seeds;

    /// <param name="subject">The subject.</param>
    /// <param name="seeds">The number of seeds in the full campaign: enough to hit every probe.</param>
    private protected SubjectSpec(Subject subject, ulong seeds) => (_subject, _seeds) = (subject, seeds);

    private CampaignResult Result => Campaigns.GetOrAdd(_subject.GetType(), _ => new Lazy<CampaignResult>(() => Run(_seeds))).Value;

    [Fact(DisplayName = "Every safety property should hold under faults, and every liveness demand be met after they end")]
    [Trait("Tier", "gate")]
    public void Every_rule_should_be_kept() => AssertKept(Run(_seeds / 10), _seeds / 10);

    [Fact(DisplayName = "Every property should hold in ten times as many runs")]
    [Trait("Tier", "long")]
    public void Every_rule_should_be_kept_in_the_whole_campaign() => AssertKept(Result, _seeds);

    [Fact(DisplayName = "The faults should be severe enough to hit every probe")]
    [Trait("Tier", "long")]
    public void The_faults_should_reach_every_branch_worth_visiting() => Assert.Empty(Result.Missed);

    [Fact(DisplayName = "At least one step in thirty should be a fault")]
    [Trait("Tier", "long")]
    public void One_step_in_thirty_at_least_should_be_a_fault() =>
        Assert.False(Result.HasTooFewFaults, $"{Result.Faults.Total} faults in {Result.Steps} steps");

    [Fact(DisplayName = "Each oracle should be the only designated oracle of at least one mutant")]
    public void Each_oracle_should_be_the_only_one_that_counts_for_some_variant() =>
        Assert.All(_subject.Oracles, oracle => Assert.Contains(_subject.Mutants, m => m.By is [var only] && only == oracle));

    [Fact(DisplayName = "No mutant should name an oracle that does not exist")]
    public void No_variant_should_wait_for_an_oracle_that_is_not_there() =>
        Assert.Empty(_subject.Mutants.SelectMany(m => m.By).Except(_subject.Oracles));

    /// <summary>String hashes are randomized per process, so a dependency on them shows only when two processes are compared.</summary>
    [Fact(DisplayName = "The same seed should give the same trace, in another process too")]
    [Trait("Tier", "gate")]
    public async Task The_same_seed_should_give_the_same_trace()
    {
        var (first, second) = (HashOf(5), HashOf(42));

        Assert.NotEqual(first, second);
        Assert.Equal(first, HashOf(5));
        Assert.Contains(first, await Replay(5), StringComparison.Ordinal);
        Assert.Contains(second, await Replay(42), StringComparison.Ordinal);

        string HashOf(ulong seed) => _subject.Run(seed).Hash!.Value.ToString("x16", CultureInfo.InvariantCulture);
    }

    /// <summary>Asserts that a mutant is caught by its designated oracle within its seed budget.</summary>
    protected void Catch(string name)
    {
        var mutant = _subject.Mutants.Single(m => m.Name == name);
        var known = KnownSeeds.Of(_subject, mutant);

        var caught = mutant.Catch(known);

        Assert.True(caught is not null, KnownSeeds.Missed(_subject, mutant));
        if (caught.Seed != known)
            Console.WriteLine($"KnownSeeds.txt is out of date, which costs a search: seed {caught.Seed} catches '{name}', not {known}");
    }

    private CampaignResult Run(ulong seeds) => new Campaign(_subject, new CampaignOptions { Seeds = seeds }).Run();

    private void AssertKept(CampaignResult result, ulong seeds)
    {
        Assert.Empty(result.Failures.Select(f => $"{f.Failure!.Message}; see it with: {new AskedRun(_subject, f.Seed).Command} --trace"));
        Assert.Equal((long)seeds, result.Seeds);
    }

    private async Task<string> Replay(ulong seed)
    {
        var start = new ProcessStartInfo(Environment.GetEnvironmentVariable("DOTNET_HOST_PATH")
            ?? "dotnet")
        { RedirectStandardOutput = true };
        start.ArgumentList.Add(typeof(Subject).Assembly.Location);
        foreach (var word in $"{_subject.Name} replay {seed}".Trim().Split(' '))
            start.ArgumentList.Add(word);
        using var process = System.Diagnostics.Process.Start(start)!;
        return await process.StandardOutput.ReadToEndAsync();
    }
}
