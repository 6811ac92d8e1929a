using System.Numerics;
using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>
/// The chosen log, by definition: an entry is chosen when a phase-2 quorum has durably accepted it in one ballot. Adopting a ballot is a
/// vote for every entry of the log. Checks P5 and M1: an index is chosen once, and votes in higher ballots are for the same entry.
/// </summary>
/// <param name="majority">How many votes make a quorum.</param>
/// <param name="violate">Called with the violated rule and a description.</param>
internal sealed class ChosenLog(int majority, Action<string, string> violate)
{
    private readonly List<(Command Command, Ballot Ballot)> _chosen = [];
    private readonly Dictionary<(long Index, Ballot Ballot), List<Votes>> _votes = [];

    private sealed class Votes(Command command)
    {
        public Command Command { get; } = command;

        public uint Voters { get; set; }
    }

    public LogIndex Last => new(_chosen.Count);

    /// <summary>The hashes by which entries are compared.</summary>
    public ContentHashes Contents { get; } = new();

    public Command this[LogIndex index] => _chosen[(int)index.Value - 1].Command;

    /// <summary>Records a durable vote.</summary>
    /// <param name="node">The number of the member.</param>
    /// <param name="ballot">The ballot.</param>
    /// <param name="previous">The vote covers the entries after this index.</param>
    /// <param name="durable">The member's current durable state.</param>
    /// <param name="chosen">Called for each index that this vote makes chosen.</param>
    public void Vote(int node, Ballot ballot, LogIndex previous, DurableAcceptor durable, Action<LogIndex, Command> chosen)
    {
        for (var index = previous.Next; index <= durable.Last; index = index.Next)
        {
            var entry = durable.Log[(int)index.Value - 1];
            if (index <= Last)
            {
                var (command, chosenIn) = _chosen[(int)index.Value - 1];
                if (Contents.AreSame(command, entry))
                    continue;
                if (ballot >= chosenIn)
                    violate("M1", $"{index} was chosen in {chosenIn} as {command}; n{node + 1} votes in {ballot} for {entry}");
            }

            if (!IsChosenBy(node, index, ballot, entry))
                continue;
            if (index <= Last)
            {
                violate("P5", $"{index} was chosen as {this[index]}, and now in {ballot} as {entry}");
                continue;
            }

            _chosen.Add((entry, ballot));
            chosen(index, entry);
        }
    }

    private bool IsChosenBy(int node, LogIndex index, Ballot ballot, Command entry)
    {
        if (!_votes.TryGetValue((index.Value, ballot), out var candidates))
            _votes.Add((index.Value, ballot), candidates = []);
        var votes = candidates.Find(c => Contents.AreSame(c.Command, entry));
        if (votes is null)
            candidates.Add(votes = new Votes(entry));
        votes.Voters |= 1u << node;
        return BitOperations.PopCount(votes.Voters) >= majority;
    }
}
