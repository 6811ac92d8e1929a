using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// E1: a hand-over deposes only the leader that hands over. A node does not take over if it has led since then, or if the last reply of a
/// node that it hears from names a later leader.
/// </summary>
internal sealed class HandOversDeposeNobodyElse(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<Node, Dictionary<NodeId, Ballot>> _told = [];
    private (RoleHost Proposer, Ballot Handing, Ballot Before)? _asked;

    public override string Id => "E1";

    public override void Recovered(RoleHost role)
    {
        if (role.Address.Role == Role.Proposer)
            _told[role.Node] = [];
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        if (to.Core is not LeaderRole proposer)
            return;
        if (message is HeartbeatReply reply)
            _told[to.Node][from.Node] = reply.Leader;
        else if (message is TakeOver request)
            _asked = (to, request.Ballot, proposer.Proposer.Ballot);
    }

    public override void Stepped(RoleHost role)
    {
        if (_asked is not { } asked || role != asked.Proposer)
            return;
        _asked = null;
        var core = (LeaderRole)role.Core!;
        var own = core.Proposer.Ballot;
        var told = _told[role.Node].Where(t => core.Election.Hears(role.Node.Now, t.Key)).Select(t => t.Value).Append(Ballot.Zero).Max();
        if (own != asked.Before && (told > asked.Handing || asked.Before > asked.Handing))
            throw Broken($"{role.Node.Id} takes over from {asked.Handing} with {own}, though it was told of {told}, and led "
                + $"{asked.Before}");
    }
}
