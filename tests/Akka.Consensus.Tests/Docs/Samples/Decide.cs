// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static async Task<string?> DecideAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // sample begin
        IConsensusRegister registers = ConsensusRegister.Get(system);

        string site = await registers.DecideAsync("site-of-2027", "Bergen", cancellationToken);    // what was decided, whoever said it
        string? known = await registers.ReadTextAsync("site-of-2027", cancellationToken);          // null as long as nothing is
        // sample end
        return site == known ? known : null;
    }
}
