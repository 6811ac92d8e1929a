using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>Builds web applications that have a section <c>Shop:Locks</c>, and collects their logs. Stops them at the end.</summary>
internal sealed class Replicas(ITestOutputHelper output)
{
    public const string Section = "Shop:Locks";

    private readonly List<WebApplication> _apps = [];

    public DirectoryInfo Folder { get; } = Directory.CreateTempSubdirectory("akka-consensus-");

    public string Environment { get; set; } = "Testing";

    /// <summary>Null for the name of the tests' own program.</summary>
    public string? Application { get; set; }

    public string Sqlite => $"Data Source={Path.Combine(Folder.FullName, "shop.db")}";

    public ConcurrentQueue<(string Category, string Text)> Log { get; } = [];

    /// <param name="add">Calls <c>AddConsensus</c>.</param>
    /// <param name="settings">As on a command line, with their full paths.</param>
    public WebApplication Build(Action<IServiceCollection, IConfigurationSection> add, params string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { ApplicationName = Application, EnvironmentName = Environment, ContentRootPath = Folder.FullName });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders().Services.AddSingleton<ILoggerProvider>(_ => new Logger(category: "", Log));
        builder.Configuration.AddCommandLine([$"{Section}:Host=127.0.0.1", $"{Section}:DataDirectory={Folder}/node", .. settings]);
        add(builder.Services, builder.Configuration.GetSection(Section));
        _apps.Add(builder.Build());
        return _apps[^1];
    }

    public async Task<(string Category, string Text)> LineAsync(string words)
    {
        await UntilAsync(() => Log.Any(HasWords));
        return Log.First(HasWords);

        bool HasWords((string Category, string Text) line) => line.Text.Contains(words, StringComparison.Ordinal);
    }

    public async Task StopAsync()
    {
        await Task.WhenAll(_apps.Select(async app =>
        {
            if (app.Lifetime is { ApplicationStarted.IsCancellationRequested: true, ApplicationStopping.IsCancellationRequested: false })
                await app.StopAsync();
            await app.DisposeAsync();
        }));
        output.WriteLine(string.Join('\n', Log));
        Folder.Delete(recursive: true);
    }

    private sealed class Logger(string category, ConcurrentQueue<(string, string)> lines) : ILogger, ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => new Logger(categoryName, lines);

        public void Dispose()
        {
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => lines.Enqueue((category, $"{formatter(state, exception)}{exception}"));
    }
}
