// Packages: Akka.Consensus
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static async Task LeadAsync(IReplicatedLocks locks, ISchedule schedule, CancellationToken cancellationToken)
    {
        // sample begin
        IElection election = locks.GetElection("scheduler");
        await using Leadership leadership = await election.CampaignAsync("10.0.0.7:8080", cancellationToken: cancellationToken);

        string upTo = await schedule.RunAsync(leadership.Inherited, leadership.Term, leadership.Lost);

        await leadership.ResignAsync(upTo, cancellationToken);    // the next in line finds it in Inherited
        // sample end
    }
}
