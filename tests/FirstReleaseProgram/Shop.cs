using Akka.Actor;
using Akka.Consensus;
using Akka.Consensus.Client;
using Akka.Consensus.Elections;
using Akka.Consensus.Events;
using Akka.Consensus.Locks;
using Akka.Consensus.Registers;
using Akka.Consensus.Transactions;

namespace FirstReleaseProgram;

/// <summary>
/// A program that compiles against the release a0398e3. Do not adapt it. It has a project of its own, because the tests see internal types.
/// </summary>
public static class Shop
{
    public static async Task<string> RunAsync(ActorSystem system, TimeSpan patience)
    {
        Consensus.Get(system);
        IReplicatedLocks locks = ReplicatedLocks.Get(system);
        IConsensusRegister registers = ConsensusRegister.Get(system);
        IElection election = locks.GetElection("shop/scheduler");
        try
        {
            LockOptions options = new() { Owner = new LockOwner() };
            await using LockHandle held = await locks.Get("shop/orders", options).AcquireAsync(patience);
            await using Leadership leadership = await election.CampaignAsync("here");
            string site = await registers.DecideAsync("shop/site", "Bergen");
            await using IAsyncEnumerator<LeaderChange> changes = election.ObserveAsync().GetAsyncEnumerator();
            await changes.MoveNextAsync();
            return $"{held.State}, {site}, {changes.Current.Leader?.Value}, {PublishedLockEvents.Topic}, {nameof(HoldLocks)}";
        }
        catch (ConsensusUnavailableException unavailable)
        {
            return unavailable.Message;
        }
    }
}
