using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>What the product's shell does before a node on a seat stops, with Akka's default timeouts.</summary>
internal sealed class Shutdown(JointProcess process)
{
    private static readonly TimeSpan PhaseTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestLeave = TimeSpan.FromSeconds(1);

    /// <summary>A graceful stop.</summary>
    public IEnumerable<Statement> Stop()
    {
        if (process.Node is not null)
        {
            yield return new Subprocedure(HandOverVote().Concat(HandOverLeadership()).Concat(HandOverTransactions()));

            // The roles run until the node has left the Akka cluster.
            yield return new Pause(LongestLeave) { IsRandom = true };
        }

        process.Leave();
    }

    /// <summary>The group has removed the node. A graceful stop takes precedence.</summary>
    public IEnumerable<Statement> Retire()
    {
        foreach (var role in (Role[])[Role.CommitAcceptor, Role.Coordinator])
        {
            while (IsRunning() && !process.TryLeave(role))
                yield return new Pause(PollInterval);
        }

        if (!IsRunning())
            yield break;
        process.Farewell = new Farewell(IsHandedOver: true, IsRemoved: true);
        process.Fail();

        bool IsRunning() => process is { HasFailed: false, StoppingSince: null };
    }

    /// <summary>The product spreads this wait over two phases.</summary>
    private IEnumerable<Statement> HandOverVote() => WaitWhile(2 * 0.9 * PhaseTimeout, () =>
    {
        process.RoleOf(Role.Proposer).Call<AdministeredLeader>((core, now, _) => core.BeginStop(now));
        return process.Proposer is null or { StopAdvice: Advice.Wait } || process.Holder.ExpectsLearner || process.Holder.MustStopLast;
    });

    private IEnumerable<Statement> HandOverLeadership()
    {
        // A sole voter keeps leading, because the other replicas may need it to release their leases.
        var leaves = !process.HasFailed && process.Proposer is { Leader.Membership.Voters.Length: not 1 };
        if (leaves)
        {
            process.RoleOf(Role.Proposer).Call<AdministeredLeader>((core, now, effects) =>
            {
                core.Leader.Election.IsDrained = true;
                core.Leader.Leave(core.Clock.Read(now), effects);
            });
        }

        var end = process.Now + HandOverTimeout;
        yield return new Subprocedure(WaitWhile(0.9 * PhaseTimeout, () => IsHandingOver() || process.Holder.MustStopLast));

        bool IsHandingOver() => leaves && process.Now < end && process.Proposer is not { Leader.HasLeft: true };
    }

    private IEnumerable<Statement> HandOverTransactions()
    {
        var (end, isHandedOver) = (process.Now + 0.7 * PhaseTimeout, false);
        yield return new Subprocedure(HandOver(Role.Coordinator));
        if (!isHandedOver || process.Membership.IsVoter(process.Node!.Id))
            yield break;
        yield return new Subprocedure(HandOver(Role.CommitAcceptor));
        if (isHandedOver)
            process.Farewell = process.Farewell with { IsHandedOver = true };

        IEnumerable<Statement> HandOver(Role role)
        {
            isHandedOver = false;
            return WaitWhile(end - process.Now, () => !(isHandedOver = process.TryLeave(role)));
        }
    }

    private IEnumerable<Statement> WaitWhile(TimeSpan limit, Func<bool> mustWait)
    {
        for (var end = process.Now + limit; process.Now < end && !process.HasFailed && mustWait();)
            yield return new Pause(PollInterval);
    }
}
