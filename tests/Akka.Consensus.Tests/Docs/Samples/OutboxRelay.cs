// Packages: Akka.Consensus.Hosting
using Akka.Consensus;
using Akka.Consensus.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    internal sealed class OutboxRelay(IOutbox outbox, TimeProvider time) : IPartitionedWorker
    {
        public const int Partitions = 64;

        public static void AddTo(IServiceCollection services) => services.AddPartitionedWorker<OutboxRelay>("outbox", Partitions);

        public async Task RunAsync(WorkPartition partition, CancellationToken cancellationToken)
        {
            while (true)                                      // until the partition moves or is lost, or the host stops
            {
                foreach (string tenant in (await outbox.ListTenantsAsync(cancellationToken)).Where(partition.Contains))
                    await outbox.SendAsync(tenant, partition.Token, cancellationToken);
                await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
            }
        }
    }
    // sample end
}
