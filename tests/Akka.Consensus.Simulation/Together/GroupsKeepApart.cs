using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Together;

/// <summary>No request of one group's client is chosen in another group, and no client is given a session of another group.</summary>
/// <param name="watch">The watch of this group.</param>
/// <param name="others">All other groups.</param>
internal sealed class GroupsKeepApart(Watch watch, IReadOnlyList<LogCluster> others) : LogChecker(watch)
{
    public const string Rule = "apart";

    public override string Id => Rule;

    public override void Chosen(LockStep step)
    {
        var secret = step.Command switch
        {
            OpenSession open => open.Secret,
            CloseSession close => close.Secret,
            SessionRequest request => request.Secret,
            _ => default,
        };
        if (!secret.IsNone && others.SelectMany(o => o.Clients).FirstOrDefault(c => c.Secret == secret) is { } attacker)
            throw Broken($"{step.Command} of {attacker.Id} is chosen at {step.Index}, in a group that it does not belong to");
    }

    public override void Received(ClientProcess to, RoleAddress from, IMessage message)
    {
        if (message is SessionOpened { Session: var session } && Watch.Locks.Sessions.ClientOf(session) != to.Id.Value)
            throw Broken($"{to.Id} is told that it has the session {session}, which its group has not opened for it");
    }
}
