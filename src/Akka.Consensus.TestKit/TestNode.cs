using Akka.Actor;
using Akka.Consensus.TestKit.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.TestKit;

/// <summary>One node of a <see cref="ConsensusTestCluster"/>. After a restart, its properties return new objects.</summary>
public sealed class TestNode
{
    private readonly Func<IHost> _build;
    private (IHost Host, ActorSystem System)? _running;

    internal TestNode(int index, Func<IHost> build) => (Index, Role, _build) = (index, new RoleName(LocalGroup.IdOf(index)), build);

    /// <summary>Its name.</summary>
    public RoleName Role { get; }

    /// <summary>Whether its ActorSystem runs.</summary>
    public bool IsRunning => _running is { System.WhenTerminated.IsCompleted: false };

    /// <summary>Its ActorSystem.</summary>
    /// <exception cref="InvalidOperationException">The node has exited.</exception>
    public ActorSystem System => Running.System;

    /// <summary>The services of its host.</summary>
    /// <exception cref="InvalidOperationException">The node has exited.</exception>
    public IServiceProvider Services => Running.Host.Services;

    /// <summary>Its locks and elections.</summary>
    /// <exception cref="InvalidOperationException">The node has exited.</exception>
    public IReplicatedLocks Locks => ReplicatedLocks.Get(System);

    internal int Index { get; }

    /// <summary>Whether its folder was emptied. A voter never votes again then.</summary>
    internal bool HasLostDisk { get; set; }

    private (IHost Host, ActorSystem System) Running => _running ?? throw new InvalidOperationException($"{Role} has exited. Restart it.");

    /// <summary>Whether it is one of these.</summary>
    public bool IsNode(params RoleName[] roles) => roles.Contains(Role);

    /// <summary>Waits until all nodes of the same <see cref="ConsensusTestCluster.RunOnAsync"/> have entered this barrier.</summary>
    /// <exception cref="InvalidOperationException">One of them has exited, entered another barrier, or not arrived within 90
    /// seconds.</exception>
    public Task EnterBarrierAsync(string name) =>
        (Barriers.Current.Value ?? throw new InvalidOperationException("A barrier can only be entered within RunOnAsync."))
            .EnterAsync(Role, name);

    internal async Task StartAsync()
    {
        var host = _build();
        try
        {
            await host.StartAsync();
            _running = (host, host.Services.GetRequiredService<ActorSystem>());
        }
        catch
        {
            await EndAsync(host);
            throw;
        }
    }

    /// <summary>The ActorSystem ends first, so that the others hear nothing of the services' end.</summary>
    internal async Task ExitAsync()
    {
        if (_running is not var (host, system))
            return;
        _running = null;
        await LocalGroup.AbortAsync(system);
        await EndAsync(host);
    }

    private static async Task EndAsync(IHost host)
    {
        await host.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((IAsyncDisposable)host).DisposeAsync();
    }
}
