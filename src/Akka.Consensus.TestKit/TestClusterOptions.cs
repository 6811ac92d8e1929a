using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.TestKit;

/// <summary>The name of a node in a <see cref="ConsensusTestCluster"/>: node-1, node-2 and so on. It is a voter's id too.</summary>
/// <param name="Name">The name.</param>
public sealed record RoleName(string Name)
{
    /// <inheritdoc/>
    public override string ToString() => Name;
}

/// <summary>The nodes of a <see cref="ConsensusTestCluster"/>.</summary>
public sealed record TestClusterOptions
{
    /// <summary>The number of voters. The default is 3.</summary>
    public int Voters { get; init; } = 3;

    /// <summary>The number of further members of the cluster, which do not vote. They come after the voters.</summary>
    public int NonVoters { get; init; }

    /// <summary>The name of the ActorSystems.</summary>
    public string SystemName { get; init; } = "test";

    /// <summary>
    /// The application's set-up of Akka, called at each start of a node. The cluster sets the address, the seed nodes, the voters and the
    /// directory. It downs no node, unless this sets a downing provider. Sharded entities and singletons that are participants of
    /// transactions share one journal, unless this configures a journal.
    /// </summary>
    public Action<RoleName, AkkaConfigurationBuilder>? ConfigureAkka { get; init; }

    /// <summary>The application's services, called at each start of a node. Akka and the locks are registered already.</summary>
    public Action<RoleName, IServiceCollection>? ConfigureServices { get; init; }
}
