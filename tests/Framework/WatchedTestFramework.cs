using System.Reflection;
using Xunit;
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

        // xunit lets all collections race for a semaphore. On a busy machine, one of the first may then start last.
        protected override async Task<RunSummary> RunTestCollectionsAsync(IMessageBus messageBus,
            CancellationTokenSource cancellationTokenSource)
        {
            var width = ExecutionOptions.DisableParallelizationOrDefault() ? 1 : ExecutionOptions.MaxParallelThreads()
                ?? GetType().Assembly.GetCustomAttribute<CollectionBehaviorAttribute>()?.MaxParallelThreads ?? 0;
            var collections = OrderTestCollections().ToLookup(collection => RunsAlone(collection.Item1));
            var total = new RunSummary();
            await RunInOrderAsync(alone: false, width == 0 ? Environment.ProcessorCount : width);
            await RunInOrderAsync(alone: true, 1);
            return total;

            Task RunInOrderAsync(bool alone, int atOnce) => Parallel.ForEachAsync(
                collections[alone].TakeWhile(_ => !cancellationTokenSource.IsCancellationRequested),
                new ParallelOptions { MaxDegreeOfParallelism = atOnce }, async (collection, _) =>
                {
                    var summary = await RunTestCollectionAsync(messageBus, collection.Item1, collection.Item2, cancellationTokenSource);
                    lock (total)
                        total.Aggregate(summary);
                });
        }

        private static bool RunsAlone(ITestCollection collection) =>
            collection.CollectionDefinition?.ToRuntimeType().GetCustomAttribute<CollectionDefinitionAttribute>()
                is { DisableParallelization: true };
    }
}
