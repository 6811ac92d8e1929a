namespace Akka.Consensus.Simulation.Exploration.Specs;

/// <summary>
/// Paxos for a log of at most one entry. It differs from Paxos.tla as follows. A leader whose phase 1 finds nothing first proposes the
/// empty log, and then one entry in the same ballot. An acceptor may vote for the empty log. Such a vote counts in phase 1: it hides votes
/// of lower ballots, which its leader knew could not be chosen. So a value may be proposed here that Paxos.tla, which considers only
/// values, does not allow. Also, an acceptor votes only in the ballot that it promised last.
/// </summary>
/// <remarks>After Sequence Paxos (Ng, Haridi, Carbone, "OmniPaxos", EuroSys 2023, §4), with logs of at most one entry.</remarks>
internal sealed class LogPaxosSpec(int acceptors, int ballots, int values)
    : PaxosSpec(acceptors, ballots, values + 1, votesAsPromised: true)
{
    /// <summary>
    /// The value that represents the empty log. It is the lowest, because within a ballot the longer log is the newer one.
    /// </summary>
    public const int Empty = 0;

    public override bool IsEmpty(int value) => value == Empty;

    protected override bool MayPropose(ReadOnlySpan<ulong> state, int ballot, int value)
    {
        if (value == Empty)
            return base.MayPropose(state, ballot, Empty);
        if (!WasProposed(state, ballot))
            return IsNewest(state, ballot, value);
        for (var other = Empty + 1; other < Values; other++)
        {
            if (WasSent(state, Messages.Propose(ballot, other)))
                return false;
        }

        return true;
    }

    protected override bool MayVote(ReadOnlySpan<ulong> state, int acceptor, int ballot, int value) =>
        base.MayVote(state, acceptor, ballot, value)
        && (value != Empty || ballot != MaxVBal(state, acceptor) || MaxVal(state, acceptor) == Empty);

    protected override string NameOfValue(int value) => value == Empty ? "nothing" : $"v{value}";
}
