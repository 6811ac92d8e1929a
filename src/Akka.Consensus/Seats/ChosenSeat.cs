using System.Collections.Concurrent;
using Akka.Consensus.Core;

namespace Akka.Consensus.Seats;

/// <summary>The seats between their choice and the start of their ActorSystem, whose configuration can carry only the id.</summary>
internal static class ChosenSeat
{
    private static readonly ConcurrentDictionary<NodeId, (StartGuard Guard, IReadOnlyList<string> Warnings)> Unclaimed = new();

    public static void Offer(NodeId id, StartGuard guard, IReadOnlyList<string> warnings) => Unclaimed[id] = (guard, warnings);

    public static bool IsOffered(NodeId id) => Unclaimed.ContainsKey(id);

    /// <summary>The warnings of the choice, which the application's log has not got yet.</summary>
    public static IReadOnlyList<string> WarningsOf(NodeId id) => Unclaimed.TryGetValue(id, out var chosen) ? chosen.Warnings : [];

    /// <summary>Returns what releases this offer unless it was claimed. It does not affect a later offer with the same id.</summary>
    public static Action WithdrawalOf(NodeId id)
    {
        var offer = Unclaimed[id];
        return () =>
        {
            if (Unclaimed.TryRemove(new(id, offer)))
                offer.Guard.Dispose();
        };
    }

    public static ConsensusConfigurationException NotChosen() => new("akka.consensus.in-database is on, so the node's id comes from the "
        + "database. Create each ActorSystem with a new result of Consensus.Identify(config), or call WithConsensus after that setting "
        + "is added.");

    /// <summary>From now on, the caller releases the seat.</summary>
    /// <exception cref="ConsensusConfigurationException">This process has not chosen a seat with that id.</exception>
    /// <exception cref="OperationCanceledException">The process is ending.</exception>
    public static KeeperThread Claim(NodeId id)
    {
        using var guard = Unclaimed.TryRemove(id, out var chosen) ? chosen.Guard : throw NotChosen();
        return guard.HandOver();
    }
}
