using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Releases the seat of a host that is disposed of before its node has started. The process may start another host.</summary>
/// <remarks>It is a hosted service only so that the host creates it, and so disposes of it.</remarks>
internal sealed class UnclaimedSeat(AkkaConfigurationBuilder? builder = null) : IHostedService, IDisposable
{
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        foreach (var seat in DeferredSeat.Of(builder))
            seat.Withdraw();
    }
}
