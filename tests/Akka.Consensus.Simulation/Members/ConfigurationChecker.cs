using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// Counts the log's votes independently, so it knows what is chosen and by whom. Checks R1 to R7 as far as the nodes show them.
/// </summary>
internal sealed class ConfigurationChecker(World world, Membership founded) : Observer
{
    private readonly List<Command> _chosen = [];
    private readonly Dictionary<(Ballot Ballot, long Index), Command> _proposed = [];
    private readonly Dictionary<(Ballot Ballot, NodeId Node), long> _votes = [];
    private readonly Dictionary<long, (long StopSign, IReadOnlyList<NodeId> Voters)> _configurations = new() { [0] = (0, founded.Voters) };
    private readonly Dictionary<NodeId, long> _announced = [];
    private readonly Dictionary<NodeId, long> _journals = [];
    private readonly HashSet<NodeId> _gone = [];
    private readonly HashSet<NodeId> _ofOldGroup = [];
    private readonly HashSet<NodeId> _toRefuse = [];
    private readonly HashSet<(long Configuration, NodeId Node)> _merged = [];
    private Accept? _handled;

    /// <summary>Raised when a membership is chosen. The argument is the previous membership.</summary>
    public event Action<Membership>? Changed;

    /// <summary>Raised when an entry is chosen.</summary>
    public event Action<Command>? Chose;

    /// <summary>Raised when a new group continues a part of the log.</summary>
    public event Action<AcceptorCheckpoint>? Restarted;

    /// <summary>The membership at the end of the chosen log.</summary>
    public Membership Membership { get; private set; } = founded;

    /// <summary>The index of the last chosen entry.</summary>
    public long Last => _chosen.Count;

    /// <summary>How many configurations have followed the first.</summary>
    public int Configurations => _configurations.Count - 1;

    /// <summary>The last index that any replica has applied.</summary>
    public long Applied { get; private set; }

    /// <summary>Whether nothing can leave a node's process. Another process may then have continued its journal.</summary>
    public Func<Node, bool> IsFenced { get; set; } = _ => false;

    /// <summary>Whether a node has ever accepted a ballot.</summary>
    public bool HasVoted(NodeId node) => _ofOldGroup.Contains(node) || _votes.Keys.Any(vote => vote.Node == node);

    /// <summary>A new group continues a part of the log. The nodes of the old group may keep running, and are no longer checked.</summary>
    public void Restart(AcceptorCheckpoint log, IReadOnlyList<Node> old)
    {
        // A node that was removed before its log named it also follows the old group, but its messages do not show that.
        _ofOldGroup.UnionWith(old.Select(n => n.Id));
        _toRefuse.UnionWith(old.Where(n => n.Stamp?.Group is not null).Select(n => n.Id));
        _chosen.RemoveRange((int)log.Start.Value, _chosen.Count - (int)log.Start.Value);
        _chosen.AddRange(log.Entries);
        (Membership, Applied) = (log.Membership!, 0);
        Restarted?.Invoke(log);
        _configurations[Membership.Configuration] = (Last, Membership.Voters);
    }

    /// <summary>Nodes with names have chosen the first entry of the log.</summary>
    public void Found(Reconfigure first)
    {
        _chosen.Add(first);
        Chose?.Invoke(first);
        Membership = first.Next;
        _configurations[Membership.Configuration] = (Last, Membership.Voters);
    }

    /// <summary>These nodes belong to another group, and are not checked.</summary>
    public void Ignore(IEnumerable<Node> nodes) => _ofOldGroup.UnionWith(nodes.Select(n => n.Id));

    /// <summary>The journals of these nodes return to an earlier moment, so the log that is known here no longer binds them.</summary>
    public void Abandon(IEnumerable<Node> nodes)
    {
        Ignore(nodes);
        Applied = 0;
    }

    /// <summary>Whether a node belongs to the group that is checked.</summary>
    public bool IsChecked(Node node) => !_ofOldGroup.Contains(node.Id);

    public override void Reverted(RoleHost role) => _announced.Remove(role.Node.Id);

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is Core.SinglePaxos.VotesMerged merged)
            _merged.Add((merged.Configuration, role.Node.Id));
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        _handled = message as Accept;
        if (_toRefuse.Contains(from.Node) && Membership.IsVoter(to.Node.Id))
            world.Violate("R7", $"{to.Name} takes {TraceFormat.Of(message)} from {from}, which is of the old group");
    }

    public override void Stepped(RoleHost role)
    {
        if (role.Core is not Acceptor acceptor || _ofOldGroup.Contains(role.Node.Id))
            return;
        if (acceptor.Committed.Value > Last)
            world.Violate("R4", $"{role.Name} takes {acceptor.Committed} for chosen; the voters have chosen up to {Last}");
        if (_handled?.Ballot != acceptor.Accepted)
            return;
        for (var index = Math.Max(Last, acceptor.LogStart.Value) + 1; index <= acceptor.Last.Value; index++)
        {
            _proposed.TryAdd((acceptor.Accepted, index), acceptor[new LogIndex(index)]);
            if (_proposed.GetValueOrDefault((acceptor.Accepted, index - 1)) is Reconfigure { IsStopSign: true })
                world.Violate("R2", $"{role.Name} accepts entry {index} in {acceptor.Accepted}, behind that ballot's stop-sign");
        }
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        var node = from.Node.Id;
        if (_ofOldGroup.Contains(node))
            return;
        switch (message)
        {
            case VotingStatus { Membership.Configuration: var known } when to.Role == Role.Proposer && !IsFenced(from.Node):
                if (known < _announced.GetValueOrDefault(node))
                    world.Violate("R2", $"{node} is back in configuration {known}, which it knew to be sealed");
                _announced[node] = known;
                break;
            case Promise promise:
                Judge(from.Node, promise.Ballot, promise.Last, promise.Journal);
                break;
            case Accepted vote:
                Judge(from.Node, vote.Ballot, vote.UpTo, vote.Journal);
                _votes[(vote.Ballot, node)] = Math.Max(vote.UpTo.Value, _votes.GetValueOrDefault((vote.Ballot, node)));
                Count(vote.Ballot);
                break;
        }
    }

    public override void Delivered(RoleHost role, LogIndex index, Command command)
    {
        if (_ofOldGroup.Contains(role.Node.Id))
            return;
        Applied = Math.Max(Applied, index.Value);
        if (index.Value > Last)
            world.Violate("R4", $"{role.Name} applies {index}, for which no majority of {string.Join(", ", Membership.Voters)} has voted");
        else if (_chosen[(int)index.Value - 1] != command)
            world.Violate("R1", $"{role.Name} applies {command} at {index}, where {_chosen[(int)index.Value - 1]} is chosen");
    }

    private void Judge(Node voter, Ballot ballot, LogIndex last, JournalMark journal)
    {
        var node = voter.Id;
        if (!_journals.TryAdd(node, journal.Incarnation) && _journals[node] != journal.Incarnation)
            world.Violate("amnesia", $"{node} votes in {ballot} with its second journal");
        if (ballot.Configuration < _announced.GetValueOrDefault(node) && !IsFenced(voter))
            world.Violate("R2", $"{node} votes in {ballot}, and knows that configuration to be sealed");
        if (!_configurations.TryGetValue(ballot.Configuration, out var configuration))
            world.Violate("R3", $"{node} votes in {ballot} before the stop-sign is chosen");
        else if (last.Value < configuration.StopSign)
            world.Violate("R3", $"{node} votes in {ballot} with the log up to {last}; the stop-sign is at {configuration.StopSign}");
        else if (!configuration.Voters.Contains(node))
            world.Violate("R4", $"{node} votes in {ballot}, and is no voter of that configuration");
    }

    private void Count(Ballot ballot)
    {
        while (ballot.Configuration == Membership.Configuration && _configurations[ballot.Configuration].Voters is var voters
            && 2 * voters.Count(v => _votes.GetValueOrDefault((ballot, v)) > Last) > voters.Count)
        {
            _chosen.Add(_proposed[(ballot, Last + 1)]);
            Chose?.Invoke(_chosen[^1]);
            if (_chosen[^1] is Reconfigure change)
                Take(change);
        }
    }

    private void Take(Reconfigure change)
    {
        var (before, next) = (Membership, change.Next);
        if (next.Revision != before.Revision + 1 || next.Configuration != before.Configuration + (change.IsStopSign ? 1 : 0)
            || change.IsStopSign == next.Voters.SequenceEqual(before.Voters))
            world.Violate("R1", $"at {Last}, {next} does not continue {before}");
        if (next.Level >= Versions.Fourth && next.Index.Value != Last)
            world.Violate("R1", $"at {Last}, {next} says that it is at {next.Index}");
        if (next.Members.FirstOrDefault(m => m.Role != MemberRole.Leaving && _gone.Contains(m.Id)) is { } again)
            world.Violate("R5", $"{again.Id} has left, and is a {again.Role} again at {Last}");
        if (next is { Configuration: > 0, Former.IsEmpty: true }
            && 2 * next.Voters.Count(v => _merged.Contains((next.Configuration, v))) <= next.Voters.Length)
            world.Violate("R6", $"at {Last} the former voters are let go, and no majority of the new ones has the registers");
        _gone.UnionWith(before.Members.Select(m => m.Id).Where(id => next.Find(id)?.Role is null or MemberRole.Leaving));
        _configurations.TryAdd(next.Configuration, (Last, next.Voters));
        Membership = next;
        world.Trace.Note("chosen", $"at {Last}: {next}");
        Changed?.Invoke(before);
    }
}
