using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>
/// A stub for the acceptor of the node's log. A register's acceptor only asks it whether the node may vote with its journals.
/// </summary>
/// <param name="mayVote">Whether the node may vote: false if its journals were lost.</param>
internal sealed class LogAcceptorStandIn(Func<bool> mayVote) : IRole
{
    public void Recover(IEvent stored) => throw new InvariantException("nothing is stored here");

    public void Start(TimeSpan now, Effects effects)
    {
    }

    public Pace Pace => Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is GetVotingStatus)
            effects.Send(from, new VotingStatus(mayVote()));
    }
}
