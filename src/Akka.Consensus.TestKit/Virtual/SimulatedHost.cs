using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Runs a generic host in a simulated process. It handles no signals, and its warnings go to the timeline.</summary>
internal sealed class SimulatedHost(SimulationRun run, SimulatedProcess process) : IHostLifetime, ILoggerProvider, ILogger
{
    /// <summary>Ends when the host has stopped. Throws the exception of a service that has stopped it.</summary>
    public async Task RunAsync(Action<IServiceCollection> register)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        register(builder.Services);
        builder.Logging.ClearProviders().AddProvider(this);

        // The host would start real timers for these.
        builder.Services.AddSimulatedConsensus(process).AddSingleton(_ => process.System).AddSingleton<IHostLifetime>(this)
            .PostConfigure<HostOptions>(options => options.StartupTimeout = options.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        var host = builder.Build();
        process.Life.Services = host.Services;
        var services = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();
        await host.RunAsync(process.Stopping);
        await Task.WhenAll(services.Select(service => service.ExecuteTask).OfType<Task>().Where(task => task.IsFaulted));
    }

    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel) && run.Thread.Admits())
            run.Timeline.Logged(process.Name, formatter(state, exception), exception);
    }

    public void Dispose()
    {
    }
}
