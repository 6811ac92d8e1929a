using Microsoft.Extensions.Logging;

namespace Akka.Consensus.TestKit;

/// <summary>Writes the log of one node to a test's output.</summary>
internal sealed class OutputLogger(ITestOutputHelper output, RoleName role) : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        try
        {
            output.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {role} {logLevel}: {formatter(state, exception)} {exception}".TrimEnd());
        }
        catch (InvalidOperationException)
        {
            // The test has ended, and xunit takes no more of its output.
        }
    }

    public void Dispose()
    {
    }
}
