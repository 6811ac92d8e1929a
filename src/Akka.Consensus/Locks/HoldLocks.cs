using Akka.Consensus.Core.Locks;
using Akka.Consensus.Names;
using Akka.Consensus.Transactions;

namespace Akka.Consensus;

/// <summary>An operation that names locks. Journals may contain it, but no participant of this library carries it out.</summary>
/// <remarks>To hold locks during a transaction, acquire them before <see cref="IAtomicTransaction.ExecuteAsync"/>.</remarks>
public sealed record HoldLocks
{
    /// <summary>Creates the request.</summary>
    /// <param name="locks">1 to 64 locks, each name once.</param>
    /// <exception cref="ArgumentException">The locks cannot be acquired together, or a name is invalid.</exception>
    public HoldLocks(IReadOnlyList<LockDemand> locks) => Locks = LockNames.Checked(locks, nameof(locks));

    /// <summary>The locks.</summary>
    public IReadOnlyList<LockDemand> Locks { get; }

    /// <summary>Asks for these locks in exclusive mode.</summary>
    /// <exception cref="ArgumentException">The locks cannot be acquired together, or a name is invalid.</exception>
    public static HoldLocks Of(params string[] names) => new([.. names.Select(n => new LockDemand(n))]);
}
