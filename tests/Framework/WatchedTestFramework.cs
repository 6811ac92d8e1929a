using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Akka.Consensus.Tests;

/// <summary>xunit, with a <see cref="Watchdog"/> and with <see cref="ClassTimes"/>.</summary>
public sealed class WatchedTestFramework(IMessageSink messages) : XunitTestFramework(messages)
{
    private const int PoolThreads = 32;

    /// <inheritdoc/>
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName assemblyName, ISourceInformationProvider sources, IMessageSink messages)
        : XunitTestFrameworkExecutor(assemblyName, sources, messages)
    {
        protected override async void RunTestCases(IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions)
        {
            // Parallel tests share the thread pool, and some block. On busy cores it grows so slowly that the others' actors would starve.
            ThreadPool.GetMinThreads(out var workers, out var completions);
            ThreadPool.SetMinThreads(Math.Max(workers, PoolThreads), completions);

            // The processes that tests start are short-lived, and spend most of their time in the runtime's compiler.
            Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
            Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
            Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "0x400");
            Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");

            using var watchdog = new Watchdog(new ClassTimes(executionMessageSink));
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, watchdog, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class Runner : XunitTestAssemblyRunner
    {
        public Runner(ITestAssembly assembly, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics, IMessageSink results,
            ITestFrameworkExecutionOptions options)
            : base(assembly, tests, diagnostics, results, options) => TestCollectionOrderer = new LargestFirst(tests);
    }
}
