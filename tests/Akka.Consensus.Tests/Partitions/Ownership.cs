using Akka.Consensus.Locks.Session;
using Akka.Consensus.TestKit;

namespace Akka.Consensus.Tests.Partitions;

/// <summary>Records the workers of a simulation, and fails it if a key has two owners, or if a key's token falls.</summary>
/// <remarks>
/// A worker owns its keys from its start until it has ended, also after its cancellation. The only exception is a worker whose session has
/// expired by its own process's clock, as in a pause. Fencing stops such a worker.
/// </remarks>
internal sealed class Ownership
{
    public const string OneOwner = "no key has two owners";

    private const int Keys = 64;

    private readonly ConsensusSimulation _sim;
    private readonly List<Worker> _running = [];
    private readonly long[] _tokens = new long[Keys];
    private bool _hasSecondOwner;
    private bool _hasTokenFallen;

    public Ownership(ConsensusSimulation sim)
    {
        _sim = sim;
        sim.Always(OneOwner, () => !_hasSecondOwner);
        sim.Always("the token of a key never falls", () => !_hasTokenFallen);
    }

    /// <summary>Each start of a worker so far.</summary>
    public List<(string Process, WorkPartition Partition)> Starts { get; } = [];

    /// <summary>How long a worker needs to end after its cancellation.</summary>
    public Func<TimeSpan> TimeToEnd { get; set; } = () => TimeSpan.FromMilliseconds(100);

    /// <summary>Whether a worker throws soon after its start.</summary>
    public Func<SimulatedProcess, WorkPartition, bool> Fails { get; set; } = (_, _) => false;

    private IEnumerable<Worker> Working => _running.Where(worker => worker.IsOwner && !worker.Ended.IsCancellationRequested);

    public List<int> PartitionsOf(string process) =>
        [.. Working.Where(worker => worker.Process == process).Select(worker => worker.Partition.Index).Order()];

    /// <summary>Whether these processes run each partition once, in shares that differ by at most one.</summary>
    public bool IsBalanced(int count, params string[] processes)
    {
        var shares = processes.Select(PartitionsOf).ToList();
        return Working.All(worker => worker.Partition.Count == count)
            && shares.SelectMany(share => share).Order().SequenceEqual(Enumerable.Range(0, count))
            && shares.Max(share => share.Count) - shares.Min(share => share.Count) <= 1;
    }

    /// <summary>An operator is about to force-release a partition, so its worker is no longer an owner.</summary>
    public void Revoked(int partition) => _running.RemoveAll(worker => worker.Partition.Index == partition);

    public async Task WorkAsync(SimulatedProcess process, WorkPartition partition, CancellationToken ended)
    {
        var worker = new Worker(process.Name, partition, process.Life.Clients.Locks.Client.Current.Lease, ended);
        Start(worker);
        try
        {
            if (Fails(process, partition))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10), process.Time, CancellationToken.None);
                throw new IOException("The worker's database is unreachable.");
            }

            await Task.Delay(Timeout.InfiniteTimeSpan, process.Time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(TimeToEnd(), process.Time, CancellationToken.None);
        }
        finally
        {
            _running.Remove(worker);
        }
    }

    private void Start(Worker worker)
    {
        Starts.Add((worker.Process, worker.Partition));
        if (!worker.IsOwner)
            return;
        foreach (var former in _running.Where(other => other.IsOwner && other.Keys.Overlaps(worker.Keys)))
        {
            _sim.Note($"starts {worker.Partition}, while {former.Process} runs {former.Partition}");
            _hasSecondOwner = true;
        }

        foreach (var key in worker.Keys)
        {
            _hasTokenFallen |= worker.Partition.Token.Value < _tokens[key];
            _tokens[key] = worker.Partition.Token.Value;
        }

        _running.Add(worker);
    }

    private sealed class Worker(string process, WorkPartition partition, SessionLease? session, CancellationToken ended)
    {
        public string Process => process;

        public WorkPartition Partition => partition;

        public CancellationToken Ended => ended;

        public HashSet<int> Keys { get; } = [.. Enumerable.Range(0, Ownership.Keys).Where(key => partition.Contains(key))];

        public bool IsOwner => session is not null && session.Runtime.Now < session.Deadline;
    }
}
