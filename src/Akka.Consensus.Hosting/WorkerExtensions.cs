using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;
using Akka.Consensus.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Hosting;

/// <summary>Adds hosted services whose work runs in one process at a time.</summary>
public static class WorkerExtensions
{
    /// <summary>
    /// Runs a worker while this process holds a lock, and queues again after a loss. A worker that throws is logged, releases the lock,
    /// and queues again after a back-off. Neither stops the host. When the host or the ActorSystem shuts down, the work is cancelled, and
    /// has <c>HostOptions.ShutdownTimeout</c> to end. The lock is released only after it has ended, whatever the order of registration.
    /// Several locked workers are spread evenly over the processes: to move one, its process cancels it, and queues again.
    /// </summary>
    /// <typeparam name="TWorker">The worker. Each grant resolves it in a new scope.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="name">The lock's name. The host fails to start if it is invalid.</param>
    public static IServiceCollection AddLockedWorker<TWorker>(this IServiceCollection services, string name)
        where TWorker : class, ILockedWorker => services.AddWorker<TWorker>(name, (provider, locks) =>
        {
            // This checks the name.
            _ = locks.Get(name);
            return stop => SpreadLocks.RunAsync(locks, name, async (held, lost, moving) =>
            {
                using var ended = CancellationTokenSource.CreateLinkedTokenSource(lost, moving);
                await RunAsync<TWorker>(provider, name, held.Token, () => held.Loss, w => w.RunAsync(held, ended.Token))
                    .ConfigureAwait(false);
            }, stop);
        });

    /// <summary>
    /// Runs a worker while this process leads an election. The rules of <see cref="AddLockedWorker"/> apply, but a leader is never moved
    /// for balance.
    /// </summary>
    /// <typeparam name="TWorker">The worker. Each term resolves it in a new scope.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="name">The election's name. The host fails to start if it is invalid.</param>
    /// <param name="value">Data for those who follow this leader, such as its address: at most 1024 characters.</param>
    public static IServiceCollection AddLeaderWorker<TWorker>(this IServiceCollection services, string name, string value = "")
        where TWorker : class, ILeaderWorker
    {
        ArgumentNullException.ThrowIfNull(value);
        LockOptions.CheckText(value, nameof(value));
        return services.AddWorker<TWorker>(name, (provider, locks) =>
        {
            var election = locks.GetElection(name);
            return stop => election.RunWhileLeaderAsync(value,
                (term, ended) => RunAsync<TWorker>(provider, name, term.Term, () => term.Loss, w => w.RunAsync(term, ended)), stop);
        });
    }

    /// <summary>
    /// Spreads partitions evenly over all processes that add this name, and runs a worker for each of this process's partitions. Each
    /// partition is a lock, and moves only after its worker has ended. A worker that throws is logged, and restarted after a back-off.
    /// A shutdown follows the rules of <see cref="AddLockedWorker"/>.
    /// </summary>
    /// <typeparam name="TWorker">The worker. Each run of each partition resolves it in a new scope.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="name">1 to 256 bytes of UTF-8, without '#'.</param>
    /// <param name="partitions">The number of partitions: 1 to <see cref="WorkPartition.MaxCount"/>. While other processes have another
    /// number, this one runs none.</param>
    /// <exception cref="ArgumentException">The name or the number is invalid, or one replica could not hold the partitions of all
    /// workers.</exception>
    public static IServiceCollection AddPartitionedWorker<TWorker>(this IServiceCollection services, string name, int partitions)
        where TWorker : class, IPartitionedWorker
    {
        ArgumentNullException.ThrowIfNull(services);
        var checkedName = PartitionName.Checked(name);
        WorkPartition.CheckCount(partitions, nameof(partitions));

        // Two workers with one name would each get only some of the partitions, and each key only one of the two kinds of work.
        if (services.Any(service => !service.IsKeyedService && checkedName.Equals(service.ImplementationInstance)))
            throw new ArgumentException($"A partitioned worker named '{name}' was already added. Give each its own name.", nameof(name));
        services.AddWorker<TWorker>(name, (provider, locks) =>
        {
            var (own, log) = (PartitionLocks.Of(locks, name, partitions), provider.GetRequiredService<ILogger<TWorker>>());
            return stop => new PartitionRunner(own, new PartitionPlan(partitions),
                (partition, ended) => InScopeAsync<TWorker>(provider, worker => worker.RunAsync(partition, ended)),
                WorkerLog.WriterFor(log)).RunAsync(stop);
        }, WorkerBudget.LocksOf(partitions));
        return services.AddSingleton(typeof(PartitionName), checkedName);
    }

    /// <summary>Adds a hosted service that runs a loop, and runs it again after an exception.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="name">The worker's name, for the log and for health.</param>
    /// <param name="prepare">Called at the start. Returns the loop, or throws if it can never run.</param>
    /// <param name="lockCount">How many locks the loop holds or awaits at most.</param>
    internal static IServiceCollection AddWorker<TWorker>(this IServiceCollection services, string name,
        Func<IServiceProvider, IReplicatedLocks, Func<CancellationToken, Task>> prepare, int lockCount = 1)
        where TWorker : class
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var earlier = services.LastOrDefault(service => service.ServiceType == typeof(LocksSoFar))?.ImplementationInstance as LocksSoFar;
        var total = (earlier?.Count ?? 0) + lockCount;
        if (total > WorkerBudget.Largest)
            throw new ArgumentException(WorkerBudget.Refusal(name, total, WorkerBudget.Largest));
        services.AddSingleton(new LocksSoFar(total));
        services.AddReplicatedLocks().TryAddScoped<TWorker>();
        services.TryAddSingleton(provider =>
            new WorkerCancellation(RaisedTimeout.WithSafeStop(provider), RaisedTimeout.WithoutSafeStop(provider)));

        // AddHostedService would keep only the first service of this type.
        return services.AddSingleton<IHostedService>(provider => new WorkerService(name, provider.GetRequiredService<IReplicatedLocks>,
            locks => prepare(provider, locks), provider.GetRequiredService<ILogger<TWorker>>(),
            provider.GetRequiredService<WorkerCancellation>(), lockCount));
    }

    private static async Task RunAsync<TWorker>(IServiceProvider provider, string name, FencingToken token, Func<Loss?> loss,
        Func<TWorker, Task> run)
        where TWorker : class
    {
        var log = provider.GetRequiredService<ILogger<TWorker>>();
        WorkerLog.Started(log, name, token.Value);
        try
        {
            await InScopeAsync(provider, run).ConfigureAwait(false);
        }
        finally
        {
            if (loss() is { } lost)
                WorkerLog.Lost(log, name, lost.Reason);
            else
                WorkerLog.Stopped(log, name);
        }
    }

    internal static async Task InScopeAsync<TWorker>(IServiceProvider provider, Func<TWorker, Task> run)
        where TWorker : class
    {
        var scope = provider.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
            await run(scope.ServiceProvider.GetRequiredService<TWorker>()).ConfigureAwait(false);
    }

    /// <summary>The locks of all workers that were added up to this registration.</summary>
    private sealed record LocksSoFar(int Count);
}
