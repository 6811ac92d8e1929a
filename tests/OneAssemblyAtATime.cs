using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Akka.Consensus.Tests;

/// <summary>
/// Runs the tests of one assembly at a time on the whole machine. <c>dotnet test</c> starts all assemblies at once, and processes that wait
/// for each other fail spuriously when they are starved of CPU. Also ends the assembly when tests hang, and names them.
/// </summary>
public sealed class OneAssemblyAtATime(IMessageSink messages) : XunitTestFramework(messages)
{
    private static readonly string LockFile = Path.Combine(Path.GetTempPath(), $"akka-consensus-tests-{Environment.UserName}.lock");
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <inheritdoc/>
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    // The operating system releases the file lock when the process ends, for any reason.
    private static async Task<FileStream> TakeTurnAsync()
    {
        while (true)
        {
            try
            {
                return new FileStream(LockFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException)
            {
                await Task.Delay(Pause);
            }
        }
    }

    private sealed class Executor(AssemblyName assemblyName, ISourceInformationProvider sources, IMessageSink messages)
        : XunitTestFrameworkExecutor(assemblyName, sources, messages)
    {
        protected override async void RunTestCases(IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions)
        {
            await using var turn = await TakeTurnAsync();
            using var watch = new Watch(executionMessageSink);
            using var runner = new XunitTestAssemblyRunner(TestAssembly, testCases, DiagnosticMessageSink, watch, executionOptions);
            await runner.RunAsync();
        }
    }

    /// <summary>
    /// Exits the process when a test runs far longer than any should: nothing else can stop such a test. Cancels the run when several tests
    /// have waited in vain: if no cluster starts, every further test would wait as long.
    /// </summary>
    private sealed class Watch : LongLivedMarshalByRefObject, IMessageSink, IDisposable
    {
        private const int MaxVainWaits = 4;

        // The faults on the sample go on for as long as the caller asks.
        private static readonly TimeSpan Limit =
            TimeSpan.FromMinutes(10 + (int.TryParse(Environment.GetEnvironmentVariable("SHOP_MINUTES"), out var asked) ? asked : 0));

        private static readonly TimeSpan VainWait = TimeSpan.FromMinutes(1);

        private readonly ConcurrentDictionary<ITest, long> _running = [];
        private readonly IMessageSink _next;
        private readonly Timer _timer;
        private int _vainWaits;

        public Watch(IMessageSink next)
        {
            _next = next;
            _timer = new Timer(_ => Look(), null, Limit / 20, Limit / 20);
        }

        public bool OnMessage(IMessageSinkMessage message)
        {
            if (message is ITestStarting { Test: var starting })
                _running[starting] = Stopwatch.GetTimestamp();
            else if (message is ITestFinished { Test: var finished })
                _running.TryRemove(finished, out _);
            else if (message is ITestFailed failed && Stopwatch.GetElapsedTime(_running[failed.Test]) > VainWait)
                Interlocked.Increment(ref _vainWaits);
            return _next.OnMessage(message) && Volatile.Read(ref _vainWaits) < MaxVainWaits;
        }

        public void Dispose() => _timer.Dispose();

        private void Look()
        {
            foreach (var (test, since) in _running)
            {
                if (Stopwatch.GetElapsedTime(since) < Limit)
                    continue;
                Console.Error.WriteLine($"'{test.DisplayName}' has not ended within {Limit.TotalMinutes} minutes");
                Environment.Exit(1);
            }
        }
    }
}
