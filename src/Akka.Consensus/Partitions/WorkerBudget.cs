using Akka.Consensus.Core.Locks;
using Akka.Consensus.Security;

namespace Akka.Consensus.Partitions;

/// <summary>
/// Counts the locks that a process's workers need when it is the only replica. A quarter of its limit always remains for the application's
/// own locks and writes. Thread-safe.
/// </summary>
internal sealed class WorkerBudget(LockClientSettings settings)
{
    private readonly Lock _gate = new();
    private int _reserved;

    /// <summary>The budget unless the application has lowered <c>max-operations</c>. The group allows a session no more.</summary>
    public static int Largest { get; } = Of(TableLimits.Standard.RequestsOfSession);

    /// <summary>The locks of a partitioned worker: its partitions, and its announcement.</summary>
    public static int LocksOf(int partitions) => partitions + 1;

    public static string Refusal(string worker, int total, int budget) =>
        $"With '{Printable.Text(worker)}', the workers of this process need {total} locks, but they may use only {budget}. One replica "
        + "must be able to run them all. Each worker needs one lock, and one more for each partition. Use fewer partitions or workers.";

    /// <exception cref="InvalidOperationException">The budget is too small.</exception>
    public void Reserve(string worker, int locks)
    {
        var budget = Math.Min(Largest, Of(settings.Core.MaxOperations));
        lock (_gate)
        {
            var total = _reserved + locks;
            if (total > budget)
            {
                var remedy = total > Largest ? ""
                    : settings.Names.In($" Or raise akka.consensus.client.max-operations to at least {(total * 4 + 2) / 3}.");
                throw new InvalidOperationException(Refusal(worker, total, budget) + remedy);
            }

            _reserved = total;
        }
    }

    public void Return(int locks)
    {
        lock (_gate)
            _reserved -= locks;
    }

    private static int Of(int operations) => operations - operations / 4;
}
