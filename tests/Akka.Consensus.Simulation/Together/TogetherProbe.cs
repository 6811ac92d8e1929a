using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Together;

/// <summary>Branches that runs should cover.</summary>
internal enum TogetherProbe
{
    NodeThatForgotWasKeptFromVoting,
    NodeOfANewGroupWasKeptFromVoting,
}

/// <summary>Watches the parts of a run for the branches that <see cref="TogetherProbe"/> names.</summary>
internal sealed class TogetherProbes(World world) : Observer
{
    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is VotingStatus { IsAdmitted: false } && to.Role != Role.Proposer)
        {
            world.Probes.Hit(from.Node.HasForgotten
                ? TogetherProbe.NodeThatForgotWasKeptFromVoting : TogetherProbe.NodeOfANewGroupWasKeptFromVoting);
        }
    }
}
