using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Creates the cores of a group whose members change. A mutant overrides one.</summary>
internal class MembersCores : LogCores
{
    public virtual Bootstrap NewBootstrap(NodeId self, Template template, TimeSpan timeout) =>
        new(self, template.Voters, timeout) { Names = template.BootstrapNodes };

    /// <summary>The Unix time.</summary>
    public virtual TimeSpan WallClock(Kit.World world) =>
        TimeSpan.FromSeconds(1_800_000_000) + TimeSpan.FromMicroseconds(world.Schedule.Now);

    /// <summary>The wall clock of one node; null if it has none.</summary>
    public virtual Func<TimeSpan>? WallClockOf(NodeId self, Kit.World world) => () => WallClock(world);

    public virtual KnownGroup NewKnownGroup() => new();

    public virtual bool TryLeave(ITransactionHolder role, TimeSpan now) => role.TryLeave(now);

    /// <summary>Whether an operator is told that a change is done.</summary>
    public virtual bool IsDone(MembershipChange change, MembersAnswer answer) =>
        change.IsDone(answer.Membership) && !answer.NotVoting(change).Any();

    /// <summary>What a restore or a recovery writes into the log instead of an entry.</summary>
    public virtual Command Restored(Command entry) => entry;
}
