using Akka.Actor;
using Akka.Consensus.Administration;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Waits in <see cref="StoppingAsync"/>, which comes before the ActorSystem stops, whatever the order of registration.</summary>
internal sealed class SafeStopService(Func<ActorSystem> system, TimeSpan timeout) : IHostedLifecycleService
{
    private readonly Lock _gate = new();
    private ActorSystem? _started;
    private Task? _waiting;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _started = system();
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        // A running host that the application stops is stopped a second time by its RunAsync.
        lock (_gate)
            return _waiting ??= _started is null ? Task.CompletedTask : SafeStop.WaitAsync(_started, timeout, cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
