namespace Akka.Consensus.Partitions;

/// <summary>Reports the problems of one partitioned worker, in a text that does not grow with the partitions.</summary>
internal sealed class PartitionHealth(string name, WorkerProblems problems)
{
    // Partitions have no owner for a moment in each move.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly object _failing = new();
    private readonly object _unowned = new();

    public void KeepsFailing(int partition, Exception failure, TimeSpan lifetime) => problems.Report(_failing,
        $"The worker '{name}' keeps throwing {failure.GetType().Name}, most recently in partition {partition}. See the log.",
        lifetime: lifetime);

    public void SetUnowned(int count)
    {
        if (count == 0)
            problems.Clear(_unowned);
        else
            problems.Report(_unowned, $"No replica owns {count} of the partitions of the worker '{name}'. See the logs.", Patience);
    }

    public void Clear()
    {
        problems.Clear(_failing);
        problems.Clear(_unowned);
    }
}
