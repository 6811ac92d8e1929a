using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Akka.Consensus.Hosting;

/// <summary>Remembers the host's shutdown timeout that a safe stop has raised, because a downed member must not wait that long.</summary>
internal sealed class RaisedTimeout
{
    private TimeSpan? _original;
    private TimeSpan? _raised;

    /// <summary>The host's shutdown timeout, including the time of a safe stop.</summary>
    public static TimeSpan WithSafeStop(IServiceProvider provider) =>
        (provider.GetService<IOptions<HostOptions>>()?.Value ?? new HostOptions()).ShutdownTimeout;

    /// <summary>The shutdown timeout that the application has set.</summary>
    public static TimeSpan WithoutSafeStop(IServiceProvider provider)
    {
        var timeout = WithSafeStop(provider);

        // The application may have replaced the raised timeout.
        return provider.GetService<RaisedTimeout>() is { _original: { } original } known && known._raised == timeout ? original : timeout;
    }

    public void Raise(HostOptions host, TimeSpan by)
    {
        _original ??= host.ShutdownTimeout;
        _raised = host.ShutdownTimeout += by;
    }
}
