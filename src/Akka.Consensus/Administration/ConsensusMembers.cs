using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;

namespace Akka.Consensus;

/// <summary>The members of an ActorSystem's group. Thread-safe.</summary>
public sealed class ConsensusMembers : IConsensusMembers
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly OperatorClient _client;
    private readonly TimeSpan _observeInterval;

    internal ConsensusMembers(ActorSystem system, TimeSpan? timeout)
    {
        var requests = Requests.Get(system);
        _client = new OperatorClient(requests, timeout ?? requests.Settings.RequestTimeout);
        _observeInterval = requests.Settings.ObserveInterval;
    }

    /// <summary>Gets the members of the group that an ActorSystem belongs to, or has contact points of.</summary>
    public static IConsensusMembers Get(ActorSystem system) => new ConsensusMembers(system, timeout: null);

    /// <inheritdoc/>
    public async Task<GroupMembers> ListAsync(CancellationToken cancellationToken = default) =>
        Describe(await _client.ListAsync(cancellationToken).ConfigureAwait(false));

    /// <inheritdoc/>
    public async IAsyncEnumerable<GroupMembers> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        long? revision = null;
        while (true)
        {
            if (await TryListAsync(cancellationToken).ConfigureAwait(false) is { } answer && answer.Membership.Revision != revision)
            {
                revision = answer.Membership.Revision;
                yield return Describe(answer);
            }

            await Task.Delay(_observeInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async Task<MemberChangePlan> PlanAsync(MemberChange change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var wanted = change.ToCore();
        var answer = await _client.ListAsync(cancellationToken).ConfigureAwait(false);
        wanted = wanted with { Removed = [.. wanted.Removed.Select(answer.Membership.Resolve)] };
        if ((wanted.FindRefusal(answer.Membership) ?? answer.Maps.FindRefusal(wanted, answer.Membership)) is { } refusal)
            throw new OperationRefusedException(refusal);
        var voters = wanted.VotersAfter(answer.Membership);
        return new MemberChangePlan([.. voters.Select(id => id.Value)],
            [.. answer.Progress.Where(p => !p.IsHeard && voters.Contains(p.Id)).Select(p => p.Id.Value)])
        {
            MapsLosingCopies = answer.Maps.HoldersAmong(wanted.Removed, answer.Membership).Count > 0 ? answer.Maps.Names : [],
        };
    }

    /// <inheritdoc/>
    public async Task<GroupMembers> ChangeAsync(MemberChange change, IProgress<GroupMembers>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var wanted = change.ToCore();
        if (!wanted.Removed.IsEmpty)
        {
            var present = (await _client.ListAsync(cancellationToken).ConfigureAwait(false)).Membership;
            wanted = wanted with { Removed = [.. wanted.Removed.Select(present.Resolve)] };
        }

        TimeSpan? deadline = null;
        while (true)
        {
            var answer = await _client.AskLeaderAsync((client, number) => new ChangeMembers(client, number, wanted), cancellationToken)
                .ConfigureAwait(false);
            if (wanted.IsDone(answer.Membership))
            {
                if (answer.NotVoting(wanted).FirstOrDefault() is not { } voter)
                    return Describe(answer);
                if (Clock.Now >= (deadline ??= Clock.Now + _client.Timeout))
                    throw new OperationRefusedException(WhyNotVoting(voter, answer.Membership.HasSeats));
            }

            progress?.Report(Describe(answer));
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async Task TransferLeadershipAsync(string node, CancellationToken cancellationToken = default)
    {
        var id = MemberChange.IdOf(node);
        var present = await _client.ListAsync(cancellationToken).ConfigureAwait(false);
        id = present.Membership.Resolve(id);
        if (present.Leader != id && present.Progress.Any(member => member.Id == id && member.IsDrained))
            throw new OperationRefusedException(DrainedCannotLead(id.Value));
        await RepeatAsync(() => _client.AskLeaderAsync((client, number) => new TransferLeadership(client, number, id), cancellationToken),
            answer => answer.Leader == id, $"{id} did not become the leader. Start it, or restart it if it was drained.", cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task DrainAsync(string node, CancellationToken cancellationToken = default)
    {
        var id = MemberChange.IdOf(node);
        var present = (await _client.ListAsync(cancellationToken).ConfigureAwait(false)).Membership;
        (id, var members) = (present.Resolve(id), present.Members.Select(m => m.Id).ToList());
        if (!members.Contains(id))
            throw new OperationRefusedException($"{id} is not a member. The members are {string.Join(", ", members)}.");
        await RepeatAsync(
            () => _client.AskAsync<DrainAnswer>(RoleAddress.Proposer(id), (client, n) => new Drain(client, n, id), cancellationToken),
            answer => answer.MayStop,
                $"{id} cannot be stopped safely yet. A membership change is under way, or no other voter has become the leader.",
            cancellationToken).ConfigureAwait(false);

        // A voter answers heartbeats even while it cannot vote, for example with a full disk.
        var needed = (await _client.ListAsync(cancellationToken).ConfigureAwait(false)).Committed;
        await RepeatAsync(() => _client.ListAsync(cancellationToken), answer => answer.HasMajorityWithout(id, needed),
            $"{id} cannot be stopped safely, because too few of the other voters are up to date. "
            + "Run `akka-consensus members` to see which are behind, and check their logs.",
            cancellationToken).ConfigureAwait(false);
    }

    internal static string DrainedCannotLead(string node) => $"{node} is drained, so it cannot become the leader. Restart it first.";

    private static string WhyNotVoting(MemberProgress voter, bool seats) => $"{voter.Id} is a voter, but does not vote. " + (voter.IsHeard
        ? "The node is reachable, but does not store new entries. See its log, then repair it or replace it with a node that has a new id."
        : Remedies.ForGroup(seats).UnreachableNewVoter);

    private static GroupMembers Describe(MembersAnswer answer) => new(answer.Membership.Configuration, answer.Leader.Value,
        answer.Membership.IsChanging,
        [.. answer.Membership.Members.Zip(answer.Progress, (member, progress) => new GroupMember(member.Id.Value, member.Role,
            member.Since.Value, progress.IsHeard, Math.Max(0, answer.Committed - progress.Reached))
        {
            Health = progress.Health,
            Version = progress.Release.Length > 0 ? progress.Release : null,
            IsDrained = progress.IsDrained,
        })],
        [.. answer.Membership.Retired.Select(id => id.Value)]);

    private async Task RepeatAsync<T>(Func<Task<T>> ask, Predicate<T> isDone, string refusal, CancellationToken cancellationToken)
    {
        TimeSpan? deadline = null;
        while (!isDone(await ask().ConfigureAwait(false)))
        {
            if (Clock.Now >= (deadline ??= Clock.Now + _client.Timeout))
                throw new OperationRefusedException(refusal);
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<MembersAnswer?> TryListAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _client.ListAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception passing) when (passing is ConsensusUnavailableException or ConsensusOverloadedException)
        {
            return null;
        }
    }
}
