using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Ties a seat to its host until its node has started. A host that is stopping does not wait for its database, and one that is disposed of
/// releases its seat, because the process may start another host.
/// </summary>
/// <remarks>It is a hosted service only so that the host creates it, and so disposes of it.</remarks>
internal sealed class SeatLifetime : IHostedService, IDisposable
{
    private readonly HostSeat? _seat;

    public SeatLifetime(AkkaConfigurationBuilder? builder = null, IHostApplicationLifetime? host = null)
    {
        _seat = builder?.Setups.OfType<HostSetup>().FirstOrDefault()?.Seat;
        _seat?.Host = host;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _seat?.Withdraw();
}
