// Packages: Akka.Consensus.Replication
using Akka.Actor;
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task<bool> TransferAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // sample begin
        IReplicatedMap accounts = ReplicatedMaps.Get(system).Get("accounts");

        MapValue ada = await accounts.GetAsync("ada", cancellationToken: cancellationToken);
        MapValue bob = await accounts.GetAsync("bob", cancellationToken: cancellationToken);
        WriteResult transfer = await accounts.TransactAsync(
            reads: [new("ada", ada.Version), new("bob", bob.Version)],
            writes: [new("ada", Plus(ada, -40)), new("bob", Plus(bob, 40))], cancellationToken: cancellationToken);

        bool isDone = transfer.IsWritten;       // false if somebody has changed one of them meanwhile: read again
        // sample end
        return isDone;
    }

    private static byte[] Plus(MapValue balance, int amount) =>
        BitConverter.GetBytes((balance.Version == 0 ? 0 : BitConverter.ToInt32(balance.Value.Span)) + amount);
}
