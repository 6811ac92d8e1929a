using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>L13: if operators have a secret, no other client revokes a lock or ends another client's session.</summary>
internal sealed class OnlyOperatorsRevoke(Watch watch) : LogChecker(watch)
{
    public override string Id => "L13";

    public override void Chosen(LockStep step)
    {
        if (step.Command is SessionRequest { Body.IsForOperators: true } request && Cluster.IsAttacker(request.Session))
            throw Broken($"{step.Index} {step.Command} was chosen, of a client that does not know the operators' secret");
    }
}
