using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Downing;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>An operator's request to down a member of an Akka cluster, or to let it leave. The members read it from the log.</summary>
/// <param name="locks">The operator's locks.</param>
/// <param name="target">The member's name, address or id.</param>
/// <param name="isGraceful">Whether it leaves, and is not downed.</param>
/// <param name="isForced">Whether the request may cost the quorum.</param>
internal sealed class MemberRemoval(IReplicatedLocks locks, string target, bool isGraceful, bool isForced)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly ConsensusInspector _inspector = new(locks);

    /// <summary>Finds the member, and changes nothing.</summary>
    /// <exception cref="OperationRefusedException">No single member has that name, or it must not be removed.</exception>
    public async Task<PublishedMember> CheckAsync(CancellationToken stop)
    {
        var members = await ReadMembersAsync(stop).ConfigureAwait(false)
            ?? throw new ConsensusUnavailableException("The group has no quorum, so no member can be removed.");
        var member = members.FindAll(m => m.Name == target || m.Id == target || m.Address == target.Split('@')[^1]) switch
        {
            [var one] => one,
            [] => throw new OperationRefusedException(
                members.Count == 0 ? AkkaCluster.NoneKnown : $"'{target}' is not a member. See akka-consensus cluster members."),
            var several => throw new OperationRefusedException(
                $"'{target}' names several members. Give one of these ids: {string.Join(", ", several.Select(m => m.Id))}."),
        };
        if (isGraceful && !member.IsReachable)
            throw new OperationRefusedException($"{member.Name} is unreachable, so it cannot leave. Down it instead.");
        if (!isForced)
            RequireQuorumWithout(member, members, await locks.GetStatusAsync(cancellationToken: stop).ConfigureAwait(false));
        return member;
    }

    /// <returns>What has happened.</returns>
    /// <exception cref="UnauthorizedAccessException">The operator secret is missing or wrong.</exception>
    public async Task<string> RunAsync(string by, CancellationToken stop)
    {
        await using var turn = (await AcquireAsync(ClusterLocks.Operator, by, stop).ConfigureAwait(false)).ConfigureAwait(false);
        var member = await CheckAsync(stop).ConfigureAwait(false);
        var name = (isGraceful ? ClusterLocks.LeaveRequestPrefix : ClusterLocks.DownRequestPrefix) + member.Id;
        await using var request = (await AcquireAsync(name, $"Requested by {by}.", stop).ConfigureAwait(false)).ConfigureAwait(false);

        // A healthy member reads the log only once in session-ttl, but at once after it has lost its lock. Its leases are not affected.
        foreach (var held in await locks.ListAsync(ClusterLocks.Member(member.Id), cancellationToken: stop).ConfigureAwait(false))
            await locks.ForceReleaseAsync(held.Name, held.Token, by, cancellationToken: stop).ConfigureAwait(false);
        return await WaitAsync(member, stop).ConfigureAwait(false);
    }

    /// <summary>A voter whose member is leaving or was removed still votes for a moment, so only those that are up count.</summary>
    private void RequireQuorumWithout(PublishedMember member, List<PublishedMember> members, GroupStatus status)
    {
        var healthy = status.Members.Where(voter => voter.Health == MemberHealth.Healthy).ToList();
        var votes = healthy.Exists(v => v.Id == member.NodeId && (v.Address ?? member.Address).Split('@')[^1] == member.Address);
        var remaining = healthy.FindAll(v => v.Id != member.NodeId && members.Exists(m => m.NodeId == v.Id && m.Status == "up"));
        if (votes && !VoterPolicy.KeepsQuorum(status.Members.Count, remaining))
        {
            throw new OperationRefusedException($"Without {member.Name}, only {remaining.Count} of {status.Members.Count} voters are "
                + "available, and all singletons and shards would stop. Start the missing voters first. To accept the outage, run: "
                + $"akka-consensus cluster {(isGraceful ? "leave" : "down")} {member.Name} --force");
        }
    }

    private async Task<string> WaitAsync(PublishedMember member, CancellationToken stop)
    {
        // No view exists for a moment when another member begins to publish it, and permanently after the last one has gone.
        var withoutView = TimeSpan.Zero;
        for (var waited = TimeSpan.Zero; waited < Patience; waited += Interval)
        {
            await Task.Delay(Interval, stop).ConfigureAwait(false);

            // This process cannot observe its own removal.
            if (locks is ReplicatedLocks { System: { } system } && MemberState.Of(system).DownReason is not null)
                return $"The request for {member.Name} is in the log. This process is leaving the cluster.";
            if (await ReadMembersAsync(stop).ConfigureAwait(false) is not { } members)
            {
                if (isForced)
                    return $"The request for {member.Name} is in the log. No quorum responds now.";
                continue;
            }

            var hasView = members.Exists(m => ClusterLocks.SystemOf(m.Id) == ClusterLocks.SystemOf(member.Id));
            withoutView = hasView ? TimeSpan.Zero : withoutView + Interval;
            if (hasView ? !members.Exists(m => m.Id == member.Id) : withoutView >= Patience / 4)
                return $"{member.Name} {(isGraceful ? "has left the cluster" : "was downed")}.";
        }

        throw new OperationRefusedException($"{member.Name} is still a member after a minute. Akka removes no member while another is "
            + "unreachable, and a leaving member waits for its workers. See akka-consensus cluster members.");
    }

    /// <returns>Null without a quorum.</returns>
    private async Task<List<PublishedMember>?> ReadMembersAsync(CancellationToken stop) =>
        await _inspector.ReadAsync(AkkaCluster.ReadAsync, stop).ConfigureAwait(false) is { IsConfirmed: true, Value: var clusters }
            ? [.. clusters.SelectMany(cluster => cluster.Members)]
            : null;

    private async Task<LockHandle> AcquireAsync(string name, string value, CancellationToken stop)
    {
        var client = ((ReplicatedLocks)locks).Client;
        var options = new LockOptions { Value = PlainText.Shorten(value, Request.MaxTextLength) };
        var answer = await client.AcquireAsync(new Acquire(name, Waits: true), options, client.Settings.RequestTimeout, queued: null, stop)
            .ConfigureAwait(false);
        if (answer.Failure is { Reason: AcquireFailure.NotPermitted })
        {
            throw new UnauthorizedAccessException("Removing a member requires the voters' operator secret. Set "
                + $"{LockClientSettings.OperatorSecretVariable} or akka.consensus.operator-secret (the option OperatorSecret).");
        }

        return answer.Handle ?? throw new OperationRefusedException("Another member is being removed, or the quorum was lost. Try again.");
    }
}
