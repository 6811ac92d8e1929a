using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Internals;
using Akka.Consensus.Serialization;
using Akka.Pattern;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds out whether a missing vote is that of an actor that cannot vote. Only the actor's own process can tell. It is asked after the
/// abort, so the check costs a working transaction nothing, and cannot change an outcome.
/// </summary>
internal static class NonParticipants
{
    private const string NoVote = "no vote in time";

    /// <summary>Returns the enlisted actors that cannot vote, as far as their processes report them within two retry intervals.</summary>
    public static async Task<string[]> FindAsync(Consensus consensus, Transaction transaction, Aborted aborted, CancellationToken stop)
    {
        if (!aborted.Reason.StartsWith(NoVote, StringComparison.Ordinal))
            return [];
        var suspects = transaction.Participants;
        var query = new Packet(new RoleAddress(Role.Client, "transactions"),
            new ListTransactions { IsForwarded = true, Suspects = suspects });
        var answers = await Task.WhenAll(consensus.Peers.Participants.RelaysFor(suspects).Select(AskAsync)).ConfigureAwait(false);
        return [.. suspects.Intersect(answers.SelectMany(names => names))];

        async Task<IReadOnlyList<string>> AskAsync(IActorRef relay)
        {
            try
            {
                var answer = await relay.Ask(query, 2 * consensus.Settings.Commit.RetryInterval, stop).ConfigureAwait(false);
                return answer is Packet { Message: TransactionList list } ? list.NonParticipants : [];
            }
            catch (Exception unanswered) when (unanswered is AskTimeoutException or OperationCanceledException)
            {
                return [];
            }
        }
    }

    /// <summary>Whether an actor with this name runs in this process, and cannot vote.</summary>
    public static bool RunsHere(ExtendedActorSystem system, string name) =>
        Find(system, name).OfType<ActorRefWithCell>().Any(actor => !MayVote(actor, MovableParticipants.IsName(name)));

    private static IEnumerable<IActorRef> Find(ExtendedActorSystem system, string name)
    {
        var (root, self) = (system.Provider.RootGuardian, system.Provider.DefaultAddress);
        if (!MovableParticipants.IsName(name))
            return ActorPath.TryParse(name, out var path) && path.Address == self ? [root.GetChild(path.Elements)] : [];
        var parts = name.Split(':', 2)[1].Split('/', 2);
        var shards = ChildrenOf(AkkaSharding.FindRegion(system, Uri.UnescapeDataString(parts[0])));
        var entities = shards.Select(shard => shard.GetSingleChild(Uri.EscapeDataString(parts[1])));
        return entities.Concat(ChildrenOf(root.GetChild(parts[1].Split('/')))).Where(actor => MovableParticipants.NameOf(actor) == name);
    }

    private static bool MayVote(ActorRefWithCell actor, bool isMovable)
    {
        // The Props of a factory may name only a base class.
        var type = actor.Underlying.Props.Type;
        if (type.IsAssignableTo(typeof(ParticipantActor)) || type.IsAssignableFrom(typeof(ParticipantActor)))
            return true;

        // A supervisor has no child during its back-off.
        var (isSupervisor, children) = (type.IsAssignableTo(typeof(BackoffSupervisorBase)), ChildrenOf(actor).ToList());
        return (isSupervisor && children.Count == 0) || children.Exists(child => HasParentsName(child) && MayVote(child, isMovable));

        bool HasParentsName(IActorRef child) => ParticipantSupervision.IsSupervised(child) || (isSupervisor && isMovable);
    }

    private static IEnumerable<ActorRefWithCell> ChildrenOf(IActorRef? actor) =>
        (actor as ActorRefWithCell)?.Children.OfType<ActorRefWithCell>() ?? [];
}
