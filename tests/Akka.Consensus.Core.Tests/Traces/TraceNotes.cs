using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>Reports state that no message shows: changes in a node's view of the leader, and its progress as leader.</summary>
internal sealed class TraceNotes(TraceReport report, Node node, LeaderRole role)
{
    private readonly Effects _effects = new();
    private State _before =
        new(new Phase.Idle(), Ballot.Zero, IsEstablished: false, LogIndex.Zero, Ballot.Zero, IsContent: false, MayVote: false);

    private readonly record struct State(
        Phase Phase, Ballot Ballot, bool IsEstablished, LogIndex Committed, Ballot Leader, bool IsContent, bool MayVote);

    /// <summary>The node's leadership status.</summary>
    public string LeaderStatus => _before switch
    {
        { MayVote: false } => "may not vote",
        { IsEstablished: true } state => $"leads in {state.Ballot}",
        { Phase: Phase.Preparing } state => $"prepares {state.Ballot}",
        { Phase: Phase.Adopting or Phase.Leading } state => $"adopts for {state.Ballot}",
        { IsContent: true } state => $"follows {state.Leader}",
        { Leader.Round: > 0 } state => $"not content with {state.Leader}",
        _ => "knows no leader",
    };

    /// <summary>Reports the changes after a step of the node's proposer.</summary>
    public void Take()
    {
        var (proposer, view) = (role.Proposer, Ask());
        var now = new State(proposer.Phase, proposer.Ballot, proposer.IsEstablished, proposer.Committed, role.Leader,
            view is { IsContent: true }, MayVote: view is not null);
        foreach (var note in Compare(_before, now))
            report.Note(node.Name, note);
        if (now.IsEstablished && _before.IsEstablished && now.Committed != _before.Committed)
            report.Detail(node.Name, $"chosen up to {now.Committed}");
        _before = now;
    }

    private IEnumerable<string> Compare(State was, State now)
    {
        if (was.Phase is not Phase.Idle && (now.Phase is Phase.Idle || now.Ballot != was.Ballot))
            yield return $"leads no more in {was.Ballot}";
        if (now.Ballot != was.Ballot)
            yield return $"takes over with ballot {now.Ballot}";
        else if (was.IsContent && !now.IsContent)
            yield return $"is not content with {was.Leader}";
        if (now.IsContent && now.Leader.Node != node.Id && (now.Leader != was.Leader || !was.IsContent))
            yield return $"follows {now.Leader}";
        if (was.Phase is Phase.Preparing && now.Phase is Phase.Adopting or Phase.Leading)
            yield return $"adopts the log up to {role.Proposer.Adopted}";
        if (was.Phase is Phase.Adopting && now.Phase is Phase.Preparing)
            yield return "hears nothing of the log that it adopts: looks for other promises";
        if (now.IsEstablished && !was.IsEstablished)
            yield return $"leads in {now.Ballot}, chosen up to {now.Committed}";
    }

    /// <summary>
    /// Queries the role with a heartbeat, as another node would. This does not change the role. A node that may not vote does not answer.
    /// </summary>
    private HeartbeatReply? Ask()
    {
        role.Receive(node.Now, RoleAddress.Proposer(node.Id), new Heartbeat(), _effects);
        var reply = _effects.Items.Select(e => e.Message).OfType<HeartbeatReply>().SingleOrDefault();
        _effects.Clear();
        return reply;
    }
}
