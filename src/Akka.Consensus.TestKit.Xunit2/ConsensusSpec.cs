using Akka.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.TestKit;

/// <summary>A spec on several nodes. Each test gets a new <see cref="ConsensusTestCluster"/>, whose logs go to the test's output.</summary>
/// <param name="output">The output that xunit passes to the spec's constructor.</param>
/// <param name="options">The nodes; null for three voters with nothing else.</param>
public abstract class ConsensusSpec(ITestOutputHelper output, TestClusterOptions? options = null)
#if XUNIT_V3
    : Akka.TestKit.Xunit.TestKit(output: output)
#else
    : Akka.TestKit.Xunit2.TestKit(output: output), Xunit.IAsyncLifetime
#endif
{
    private ConsensusTestCluster? _cluster;

    /// <summary>The nodes.</summary>
    /// <exception cref="InvalidOperationException">It is used in a constructor, before they have started.</exception>
    protected ConsensusTestCluster Cluster => _cluster ?? throw new InvalidOperationException("The nodes have not started yet.");

    /// <inheritdoc cref="ConsensusTestCluster.Roles"/>
    protected IReadOnlyList<RoleName> Roles => Cluster.Roles;

    /// <inheritdoc cref="ConsensusTestCluster.Conductor"/>
    protected TestConductor Conductor => Cluster.Conductor;

    /// <summary>The nodes to start. Override it if their set-up needs fields of the spec.</summary>
    protected virtual TestClusterOptions Options { get; } = options ?? new TestClusterOptions();

    /// <summary>Starts the nodes.</summary>
#if XUNIT_V3
    public override async ValueTask InitializeAsync()
#else
    public virtual async Task InitializeAsync()
#endif
    {
        var own = Options;
        _cluster = await ConsensusTestCluster.StartAsync(own with
        {
            ConfigureServices = (role, services) =>
            {
                services.AddSingleton<ILoggerProvider>(new OutputLogger(Output!, role));
                own.ConfigureServices?.Invoke(role, services);
            },
        });
    }

    /// <summary>Stops the nodes.</summary>
#if XUNIT_V3
    public override async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await using (_cluster)
            await base.DisposeAsync();
    }
#else
    public virtual Task DisposeAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;
#endif

    /// <inheritdoc cref="ConsensusTestCluster.RunOnAsync"/>
    protected Task RunOnAsync(Func<TestNode, Task> action, params RoleName[] roles) => Cluster.RunOnAsync(action, roles);

    /// <summary>Creates a probe in the ActorSystem of a node.</summary>
    protected TestProbe CreateTestProbe(RoleName role) => CreateTestProbe(Cluster[role].System);
}
