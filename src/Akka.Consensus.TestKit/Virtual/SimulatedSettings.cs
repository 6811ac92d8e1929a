using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Replication;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>What all runs of a test have in common. Immutable.</summary>
internal sealed record SimulatedSettings(int Voters, ConsensusSettings Consensus, IReadOnlyList<MapSettings> Maps,
    IReadOnlyList<RegisteredStateMachine> Machines, Lazy<Config> Actors)
{
    private const int MostVoters = 9;

    // Reading HOCON takes longer than a short test does.
    private static readonly ConcurrentDictionary<string, (Config, ConsensusSettings)> Known = new();

    /// <inheritdoc cref="SimulationOptions.Parts"/>
    public VoterParts? Parts { get; private init; }

    /// <inheritdoc cref="SimulationOptions.StartTime"/>
    public DateTimeOffset StartTime { get; private init; }

    /// <exception cref="ArgumentOutOfRangeException">The number of voters is not possible.</exception>
    /// <exception cref="ConsensusConfigurationException">A setting is invalid.</exception>
    public static SimulatedSettings Of(SimulationOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Voters, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Voters, MostVoters);
        var (config, consensus) = Known.GetOrAdd(options.Hocon, hocon =>
        {
            var read = ConfigurationFactory.ParseString(hocon).WithFallback(Akka.Consensus.Consensus.DefaultConfig());
            return (read, ConsensusSettings.Create(read));
        });
        return new SimulatedSettings(options.Voters, consensus, MapSettings.Read(config, consensus),
            StateMachineSetup.RegisteredBy(config, new StateMachineSetup(options.StateMachines.AsReadOnly()), (_, _) => null),
            new Lazy<Config>(() => SimulatedActors.Configure(ConfigurationFactory.ParseString(options.Hocon))))
        {
            Parts = options.Parts,
            StartTime = options.StartTime.ToUniversalTime(),
        };
    }
}
