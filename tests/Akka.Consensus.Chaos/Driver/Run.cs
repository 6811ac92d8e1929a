using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>One cluster from its start to its end. The members' logs are kept if there is a violation.</summary>
internal sealed class Run : IAsyncDisposable
{
    public const double RecoveryLimit = 30;

    // Longer than the limit, to tell a slow recovery from none, and because plain Akka needs more time.
    private const double Patience = 90;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-chaos-");
    private readonly HashSet<string> _violations = [];
    private readonly Oracles _oracles;
    private double _recoveredAt;
    private int _newShards;

    public Run(Layout layout)
    {
        Deployment = new Deployment(layout, _folder.FullName);
        Faults = new Faults(Deployment);
        Ledger = new LedgerAudit(Deployment);
        _oracles = new Oracles(Deployment, Faults);
    }

    public Deployment Deployment { get; }

    public Faults Faults { get; }

    public LedgerAudit Ledger { get; }

    /// <summary>How long a killed member stays away, so that its restart does not shorten the failover.</summary>
    public double FailoverTime => Deployment.Layout.IsPlain ? 55 : 20;

    /// <summary>A run with plain Akka for comparison is measured, but not judged.</summary>
    public bool IsControl { get; init; }

    public bool HasPassed => _violations.Count == 0;

    /// <summary>Figures that only one scenario has.</summary>
    public Dictionary<string, string> Figures { get; } = [];

    public Task StartAsync()
    {
        Deployment[Deployment.Replicas[0]].Command($"request {ActorNames.Remembered}");

        // Each process with a seat first compiles the database's plugins, and all share few cores.
        return RecoverAsync(Deployment.Layout.Seats > 5 ? 2 * Patience : Patience);
    }

    /// <summary>Waits until the cluster is whole, and judges the time since it last was. Call it when all faults have ended.</summary>
    public async Task RecoverAsync(double limit = RecoveryLimit, bool checksBank = false)
    {
        var (since, newShard, asked) = (Record.Now, $"entity:new{++_newShards}", new HashSet<MemberProcess>());
        List<string> missing;
        Task<string[]>? bankCheck = null;
        var isLate = false;
        do
        {
            foreach (var process in Deployment.Replicas.Select(member => Deployment[member]).Where(asked.Add))
                process.Command($"request {newShard}");
            await Faults.Seconds(0.5);
            missing = _oracles.Unrecovered(since, newShard);

            // The bank's time does not wait for health, because a stuck participant degrades that, and would excuse itself.
            if (checksBank && missing.TrueForAll(Oracles.IsAboutHealth))
                bankCheck ??= BankRecovery.CheckAsync(this);
            if (!isLate && Record.Now - since >= limit)
            {
                isLate = true;
                Report(missing.Select(what => $"After {limit} s: {what}"));
            }
        }
        while (missing.Count > 0 && Record.Now - since < Math.Max(limit, Patience));

        Deployment.Say($"the cluster is {(missing.Count > 0 ? "not " : "")}whole after {Record.Now - since:0.0} s");
        if (bankCheck is not null)
            Report(await bankCheck);
        Report([.. missing, .. _oracles.Overlaps(), .. _oracles.NeedlessExits(_recoveredAt), .. _oracles.FalseHealth()]);
        Report(Ledger.Losses());
        _recoveredAt = Record.Now;
        Faults.SingledOut.Clear();
    }

    /// <summary>Waits for a condition. It is a violation if that takes too long.</summary>
    public async Task UntilAsync(Func<bool> condition, string violation, double limit = Patience)
    {
        for (var end = Record.Now + limit; !condition(); await Faults.Seconds(0.2))
        {
            if (Record.Now < end)
                continue;
            Report(violation);
            return;
        }
    }

    public void Report(params IEnumerable<string> violations)
    {
        foreach (var violation in violations.Where(v => !IsControl && _violations.Add(v)))
            Console.WriteLine($"VIOLATION {violation}");
    }

    public async ValueTask DisposeAsync()
    {
        await Deployment.DisposeAsync();
        if (HasPassed && Environment.GetEnvironmentVariable("CHAOS_KEEP_LOGS") is null)
            _folder.Delete(recursive: true);
        else
            Console.WriteLine($"The members' logs are in {_folder}.");
    }
}
