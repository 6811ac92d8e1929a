using Akka.Actor;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Administration;
using static Akka.Consensus.TestKit.Nodes.Wait;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>The check with which every test ends that has injected a fault into several nodes. A majority hides a silent voter.</summary>
internal static class Voting
{
    /// <summary>Appends to the log, and waits until the leader has the vote of each voter for that entry, and finds it healthy.</summary>
    /// <param name="client">A process that reaches the group.</param>
    /// <param name="lost">The voters that the test has removed for good, or has damaged on purpose.</param>
    public static async Task EachVoterVotesAsync(ActorSystem client, params IReadOnlyCollection<string> lost)
    {
        var held = await ReplicatedLocks.Get(client).Get($"each voter votes/{Guid.NewGuid()}").AcquireAsync(Patience);
        var leader = new OperatorClient(Requests.Get(client), Patience);
        var entry = (await leader.ListAsync(default)).Committed;
        await held.DisposeAsync();
        List<MemberProgress> silent = [];
        await UntilAsync(async () =>
        {
            var answer = await leader.ListAsync(default);
            silent = [.. answer.Progress.Where(p => answer.Membership.IsVoter(p.Id) && !lost.Contains(p.Id.Value) && !HasVoted(p))];
            return silent.Count == 0;
        }, () => $"no vote for entry {entry} from {string.Join(", ", silent)}");

        bool HasVoted(MemberProgress voter) => voter.Reached >= entry && voter.Health == MemberHealth.Healthy;
    }
}
