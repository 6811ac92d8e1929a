// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;
using Akka.Consensus.Inspection;

namespace Manual;

// sample begin
internal sealed class PaletteBackend(ActorSystem system, string? operatorName = null)
{
    private readonly ConsensusCommands _commands = new(ReplicatedLocks.Get(system)) { Operator = operatorName };

    public static IEnumerable<(string Name, string Help)> Commands =>
        ConsensusCommands.Names.Select(name => (name, ConsensusCommands.Descriptions[name]));

    public async Task<string> RunAsync(string name, IEnumerable<string> arguments) =>
        string.Join('\n', await _commands.RunAsync(name, [.. arguments]));
}
// sample end
