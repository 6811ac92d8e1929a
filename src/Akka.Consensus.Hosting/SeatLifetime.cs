using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Ties a seat to its host until its node has started. A host that is stopping does not wait for its database, and one that is disposed of
/// releases its seat, because the process may start another host. Its creation also shows that the host has begun to start.
/// </summary>
internal sealed class SeatLifetime : IDisposable
{
    private readonly HostSeat? _seat;

    public SeatLifetime(AkkaConfigurationBuilder? builder = null, IHostApplicationLifetime? host = null)
    {
        var setup = builder?.Setups.OfType<HostSetup>().FirstOrDefault();
        setup?.Start.HostBegins();
        _seat = setup?.Seat;
        _seat?.Host = host;
    }

    /// <summary>
    /// A host disposes only of what it has created, and creates no hosted service if its options are invalid. So the validation of the
    /// options creates this object.
    /// </summary>
    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton<SeatLifetime>();
        services.AddOptions<NoOptions>().Validate<SeatLifetime>((_, _) => true).ValidateOnStart();
    }

    public void Dispose() => _seat?.Opened?.DisposeUnlessClaimed();

    private sealed class NoOptions;
}
