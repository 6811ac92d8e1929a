using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Phase 1 of a ballot: asks for promises, and decides from those of a quorum whose log is adopted. Not thread-safe.
/// </summary>
/// <remarks>
/// Lamport, "Paxos Made Simple" (2001), §2.2; with the whole log in place of one value, as in Sequence Paxos. A promise contains only the
/// accepted ballot and the end of the log. The entries are then fetched from the acceptor that is ahead.
/// </remarks>
internal class PhaseOne(NodeId self, Quorum quorum, GroupSettings settings)
{
    /// <summary>The ballot.</summary>
    public Ballot Ballot { get; private set; } = Ballot.Zero;

    /// <summary>Starts a ballot.</summary>
    public void Begin(Ballot ballot, Quorum voters) => (Ballot, quorum) = (ballot, voters);

    /// <summary>Asks an acceptor for its promise.</summary>
    public void Ask(NodeId acceptor, Effects effects) => effects.SendWhenDurable(RoleAddress.Acceptor(acceptor), new Prepare(Ballot));

    /// <summary>If a quorum has promised, adopts the log with the highest accepted ballot; of several, the longest.</summary>
    /// <returns>The log; null if promises are missing or no longer valid.</returns>
    internal AdoptedLog? Adopt(IEnumerable<Progress> acceptors)
    {
        var promised = acceptors.Where(p => p.Promise is not null).ToList();
        if (!HasPromises(promised.Select(p => p.Member).ToHashSet()))
            return null;
        var ahead = MostUpToDate(promised);
        if (promised.Max(p => p.Promise!.Committed) > ahead.Promise!.Last)
        {
            AskAllAgain(promised);
            return null;
        }

        return new AdoptedLog(Ballot, ahead.Member, ahead.Promise, settings);
    }

    /// <summary>
    /// An acceptor knows chosen entries that the log to be adopted lacks. They were chosen in a higher ballot, and the acceptor has learned
    /// of them since its promise. One of the acceptors that promised this ballot has also promised the higher one, and will say so when it
    /// is asked again.
    /// </summary>
    private static void AskAllAgain(IReadOnlyList<Progress> promised)
    {
        foreach (var progress in promised)
            progress.AskAgain();
    }

    /// <summary>Whether a quorum has promised.</summary>
    protected virtual bool HasPromises(IReadOnlySet<NodeId> promised) => quorum.IsPhase1(promised);

    /// <summary>The acceptor whose log phase 1 adopts.</summary>
    protected virtual Progress MostUpToDate(IReadOnlyList<Progress> promised) =>
        promised.MaxBy(p => (p.Promise!.Accepted, p.Promise.Last.Value, p.Promise.Committed.Value, p.Member == self))!;
}
