using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Simulation.Log;
using GroupSettings = Akka.Consensus.Core.MultiPaxos.GroupSettings;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Creates the cores of a group whose members change. A mutant overrides one.</summary>
internal class MembersCores : LogCores
{
    public virtual Reconfigurer NewReconfigurer(NodeId self, LeaderRole leader, GroupSettings settings) => new(self, leader, settings);

    public virtual Bootstrap NewBootstrap(NodeId self, Template template, TimeSpan timeout) =>
        new(self, template.Voters, timeout) { Names = template.BootstrapNodes };

    /// <summary>The Unix time.</summary>
    public virtual TimeSpan WallClock(Kit.World world) =>
        TimeSpan.FromSeconds(1_800_000_000) + TimeSpan.FromMicroseconds(world.Schedule.Now);

    public virtual Autopilot NewAutopilot(Roster roster, GroupSettings settings) => new(roster, settings);

    public virtual RunningClock NewClock(GroupSettings settings) => new(settings.ElectionTimeout);

    public virtual KnownGroup NewKnownGroup() => new();

    public virtual MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) => new(self, settings, locale: "");

    public virtual RegisterAcceptor NewRegisterAcceptor(NodeId self, int pageSize) => new(self, new Acceptor(self), default, pageSize);

    public virtual CoordinatorRole NewCoordinators(NodeId self, Quorum founders, CommitSettings settings, ulong seed) =>
        new(self, founders.Members, settings, new CoordinatorState(self, settings), seed);

    public virtual bool TryLeave(ITransactionHolder role, TimeSpan now) => role.TryLeave(now);

    /// <summary>Whether an operator is told that a change is done.</summary>
    public virtual bool IsDone(MembershipChange change, MembersAnswer answer) =>
        change.IsDone(answer.Membership) && !answer.NotVoting(change).Any();

    /// <summary>What a restore or a recovery writes into the log instead of an entry.</summary>
    public virtual Command Restored(Command entry) => entry;
}
