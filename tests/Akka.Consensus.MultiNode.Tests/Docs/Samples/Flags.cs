// Packages: Akka.Consensus.AspNetCore
using Akka.Consensus.Replication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Manual;

// sample begin
internal sealed class Flags([FromKeyedServices("flags")] IReplicatedMap map) : BackgroundService
{
    private volatile IReadOnlyDictionary<string, bool>? _flags;

    public bool? IsOn(string flag) => _flags?.GetValueOrDefault(flag);     // null until the flags were first read

    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<Flags>().AddHostedService(provider => provider.GetRequiredService<Flags>());

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var flags in new TypedMap<bool>(map).MirrorAsync("", stoppingToken))
            _flags = flags;
    }
}
// sample end
