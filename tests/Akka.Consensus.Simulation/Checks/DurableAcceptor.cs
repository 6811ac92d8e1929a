using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>An acceptor's durable state: what would remain if it crashed now. Replays events independently of the product's code.</summary>
/// <param name="former">The state before the disk lost data. Votes that were cast still count.</param>
internal sealed class DurableAcceptor(DurableAcceptor? former = null)
{
    /// <summary>The name of the oracle that this class checks: a journal must not contain rows that no acceptor may write.</summary>
    public const string Id = "rows";

    private readonly Dictionary<Ballot, LogIndex> _votedUpTo = former is null ? [] : new(former._votedUpTo);

    public Ballot Promised { get; private set; } = Ballot.Zero;

    public Ballot Accepted { get; private set; } = Ballot.Zero;

    public List<Command> Log { get; } = [];

    public LogIndex Last => new(Log.Count);

    /// <summary>The highest index for which the acceptor ever voted in a ballot.</summary>
    public LogIndex VotedUpTo(Ballot ballot) => _votedUpTo.TryGetValue(ballot, out var upTo) ? upTo : new LogIndex(-1);

    public void Apply(IEvent change, ChosenLog chosen)
    {
        switch (change)
        {
            case Promised promised:
                Promised = promised.Ballot;
                break;
            case Appended appended:
                var keep = (int)appended.Previous.Value;
                if (keep > Log.Count)
                    throw new ViolationException(Id, $"a gap is stored: after {keep}, with a log up to {Log.Count}");
                Log.RemoveRange(keep, Log.Count - keep);
                Log.AddRange(appended.Entries);
                Accepted = appended.Ballot;
                _votedUpTo[Accepted] = LogIndex.Max(Last, VotedUpTo(Accepted));
                break;
            case AcceptorCheckpoint trimmed:

                // A snapshot that extends beyond the log belongs to no ballot that this acceptor knows.
                var isRestart = trimmed.Accepted == Ballot.Zero && trimmed.Entries.Count == 0;
                if (trimmed.Promised != Promised || (trimmed.Accepted != Accepted && !isRestart))
                    throw new ViolationException(Id,
                        $"a trimmed journal says {trimmed.Promised} and {trimmed.Accepted}, not {Promised} and {Accepted}");
                if (trimmed.Start > chosen.Last)
                    throw new ViolationException(Id, $"a journal is trimmed up to {trimmed.Start}; chosen is {chosen.Last}");

                // Snapshots replace the trimmed entries. They are kept here, for comparison with the votes of other acceptors.
                Log.Clear();
                for (var index = new LogIndex(1); index <= trimmed.Start; index = index.Next)
                    Log.Add(chosen[index]);
                Log.AddRange(trimmed.Entries);
                Accepted = trimmed.Accepted;
                _votedUpTo[Accepted] = LogIndex.Max(Last, VotedUpTo(Accepted));
                break;
        }
    }
}
