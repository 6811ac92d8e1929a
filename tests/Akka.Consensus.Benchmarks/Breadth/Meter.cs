using Akka.Consensus.Benchmarks.Bank.Driver;
using Akka.Consensus.Benchmarks.Peers;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>Adds up the processor time of a service's members, of the clients in this process, and of the commands that it runs.</summary>
/// <param name="service">Null if the members run in this process.</param>
internal sealed class Meter(LockService? service)
{
    private long _operations;

    public double Milliseconds { get; private set; }

    public double PerOperation => Milliseconds / _operations;

    public static Task RepeatAsync(int count, int callers, Func<int, Task> operation) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = callers }, async (i, _) => await operation(i));

    public async Task MeasureAsync(int operations, Func<Task> work)
    {
        var before = Used();
        await work();
        Milliseconds += Used() - before;
        _operations += operations;
    }

    /// <summary>Measures callers that repeat an operation.</summary>
    public Task MeasureEachAsync(Func<int, Task> operation, int callers = 1)
    {
        var count = callers == 1 ? 1000 : 5000;
        return MeasureAsync(count, () => RepeatAsync(count, callers, operation));
    }

    private double Used() => (service?.CpuMs() ?? 0) + ProcessorTime.Milliseconds(Environment.ProcessId);
}
