using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Akka.Consensus.Hosting;

/// <summary>Remembers the host's shutdown timeout that a safe stop has raised, because the added time is not for the workers.</summary>
internal sealed class RaisedTimeout
{
    private TimeSpan? _original;
    private TimeSpan? _raised;

    /// <summary>The shutdown timeout that the application has set.</summary>
    public static TimeSpan WithoutSafeStop(IServiceProvider provider)
    {
        var timeout = (provider.GetService<IOptions<HostOptions>>()?.Value ?? new HostOptions()).ShutdownTimeout;

        // The application may have replaced the raised timeout.
        return provider.GetService<RaisedTimeout>() is { _original: { } original } known && known._raised == timeout ? original : timeout;
    }

    public void Raise(HostOptions host, TimeSpan by)
    {
        _original ??= host.ShutdownTimeout;
        _raised = host.ShutdownTimeout += by;
    }
}
