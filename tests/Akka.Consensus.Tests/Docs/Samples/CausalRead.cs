// Packages: Akka.Consensus
using Akka.Consensus;
using Akka.Consensus.Locks;

namespace Manual;

internal static partial class Samples
{
    public static async Task<IReadOnlyList<LockStatus>> ReadAsync(IReplicatedLocks locks, CancellationToken cancellationToken)
    {
        // sample begin
        string seen = locks.Seen.ToString();                                        // goes with the message

        Consistency causal = Consistency.Causal(CausalToken.Parse(seen));           // where the message arrives
        IReadOnlyList<LockStatus> held = await locks.ListAsync("orders/42", causal, cancellationToken: cancellationToken);
        // sample end
        return held;
    }
}
