using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>Writes a log as stored data of format 2 has it: without checks, so the learners call the state machines themselves.</summary>
/// <param name="self">This node.</param>
/// <param name="settings">The limits.</param>
/// <param name="isOver">Whether the log continues in the current format.</param>
internal sealed class Format2Supervisor(NodeId self, GroupSettings settings, Func<bool> isOver)
    : MachineSupervisor(self, settings, locale: "")
{
    public override Command Admit(TimeSpan now, Command command) => isOver() ? base.Admit(now, command) : command;

    public override void Propose(TimeSpan now, TimeSpan electionTimeout, Func<Command, bool> propose)
    {
        if (isOver())
            base.Propose(now, electionTimeout, propose);
    }
}
