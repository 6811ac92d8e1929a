using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;

namespace Akka.Consensus.Inspection;

/// <summary>
/// Reports a group's health and lock contention. Without a quorum, it reports one node's view, marked as unconfirmed. It changes nothing,
/// and opens no session. Thread-safe.
/// </summary>
/// <remarks>Every method throws <see cref="ConsensusUnavailableException"/> if no node answers within <c>request-timeout</c>.</remarks>
public sealed class ConsensusInspector
{
    private readonly ReplicatedLocks _locks;

    /// <summary>Inspects the group of these locks.</summary>
    /// <param name="locks">The locks of an ActorSystem, or of the TestKit.</param>
    public ConsensusInspector(IReplicatedLocks locks) => _locks = locks as ReplicatedLocks
        ?? throw new ArgumentException(
            "The locks must be this library's own implementation. Pass ReplicatedLocks.Get(system).", nameof(locks));

    /// <summary>The health of the group in a few sentences, and its contention.</summary>
    public Task<Reading<GroupSummary>> GetSummaryAsync(CancellationToken cancellationToken = default) =>
        ReadAsync(SummarizeAsync, cancellationToken);

    /// <summary>The locks with waiters, and the root blockers. The cost follows their number, and not that of all locks.</summary>
    public Task<Reading<Contention>> GetContentionAsync(CancellationToken cancellationToken = default) =>
        ReadAsync(FindContentionAsync, cancellationToken);

    /// <summary>The counts by prefix of the last minutes, and the latest deadlocks, losses and changes of leader.</summary>
    public Task<Reading<LockActivity>> GetActivityAsync(CancellationToken cancellationToken = default) =>
        ReadAsync(FindActivityAsync, cancellationToken);

    internal static async Task<GroupSummary> SummarizeAsync(Source source)
    {
        // Only an answer to a query shows that there is a quorum.
        var downed = await source.SearchAsync(ClusterLocks.DownedPrefix, after: "").ConfigureAwait(false);
        var contention = await FindContentionAsync(source).ConfigureAwait(false);
        var clusters = await AkkaCluster.ReadAsync(source).ConfigureAwait(false);
        var stopped = await StoppedSingleton.ReadAsync(source, clusters).ConfigureAwait(false);
        var splits = AkkaCluster.ProblemsOf(clusters).ToList();

        // A view may still show a downed instance as up.
        var up = clusters.SelectMany(cluster => cluster.Members).Where(m => m is { Status: "up", IsReachable: true })
            .Where(m => !downed.Items.Any(l => l.Name == ClusterLocks.Downed(m.Id))).Select(m => ClusterLocks.AddressOf(m.Id)).ToHashSet();
        var summary = Diagnosis.Of(source.Status, hasQuorum: source.Only is null, contention);
        return summary with
        {
            IsHealthy = summary.IsHealthy && splits.Count == 0,
            Problems = [.. summary.Problems, .. splits],
            StoppedSingletons = stopped,
            Downed =
            [
                .. downed.Items.OrderByDescending(l => l.Token.Value)
                    .Where(l => ClusterLocks.NamesMember(l.Name))
                    .Select(l => new DownedMember(ClusterLocks.AddressOf(l.Name[ClusterLocks.DownedPrefix.Length..]), l.Value ?? ""))
                    .Select(member => member with { IsUpAgain = up.Contains(member.Address) }),
            ],
        };
    }

    internal static async Task<LockActivity> FindActivityAsync(Source source)
    {
        var answer = await source.AskAsync<ActivityAnswer>(id => new ActivityQuery(default, id, IsLinearizable: true))
            .ConfigureAwait(false);
        var now = source.Now;
        return new LockActivity(answer.Window,
            [.. answer.Prefixes.Select(p => new PrefixActivity(p.Prefix, p.Acquires, p.Waits, p.Waited, p.Held, p.Losses))],
            [.. answer.Incidents.Select(Dated)]);

        Incident Dated(SeenIncident i) => new(i.Kind, StatusMapping.Before(now, i.Age), i.Name, i.Who, i.Text, i.Count) { Node = i.Node };
    }

    /// <summary>Reads from the leader or, if no quorum answers soon, from the node that has told the status.</summary>
    internal async Task<Reading<T>> ReadAsync<T>(Func<Source, Task<T>> read, CancellationToken cancellation)
    {
        var source = new Source(_locks, await _locks.GetStatusAsync(timeout: null, cancellation).ConfigureAwait(false), cancellation);
        if (source.Status.Leader is { } leader)
        {
            try
            {
                var value = await read(source).ConfigureAwait(false);

                // A query outlasts a failover. The status from before it would show the dead leader as up, beside its successor's answers.
                var after = await _locks.GetStatusAsync(timeout: null, cancellation).ConfigureAwait(false);
                if (after.Leader is { } successor && successor != leader)
                    (leader, value) = (successor, await read(source with { Status = after }).ConfigureAwait(false));
                return new Reading<T>(value, source.Now, IsConfirmed: true, leader);
            }
            catch (ConsensusUnavailableException)
            {
                source = source with { Status = await _locks.GetStatusAsync(timeout: null, cancellation).ConfigureAwait(false) };
            }
        }

        if (source.Status.Members.Count == 0)
        {
            throw new ConsensusUnavailableException(
                $"The node that responded, {source.Status.AnsweredBy}, is in no group yet. See its log for the reason, or query a member. "
                + "A first installation needs the first voters' names in akka.consensus.bootstrap-nodes (the option BootstrapNodes).");
        }

        source = source with { Only = new NodeId(source.Status.AnsweredBy) };
        return new Reading<T>(await read(source).ConfigureAwait(false), source.Now, IsConfirmed: false, source.Status.AnsweredBy)
        {
            MinimumAge = source.Status.LeaderlessFor,
        };
    }

    private static async Task<Contention> FindContentionAsync(Source source)
    {
        var answer = await source.AskAsync<ContentionAnswer>(id => new ContentionQuery(default, id, IsLinearizable: true))
            .ConfigureAwait(false);
        List<ContendedLock> locks =
        [
            .. answer.Locks.Select(l => new ContendedLock(l.Name, l.Holding, l.Waiting, l.Waited, StatusMapping.Of(l.First),
                [.. l.Obstacles.Select(o => new BlockingClaim(StatusMapping.Of(o.Claimant), o.WaitsFor))])
            {
                IsWaitedPartial = l.IsWaitedPartial,
            }),
        ];

        // A node that has started from a snapshot does not know which waiters are standbys. At these locks all are.
        var standbys = locks.RemoveAll(l => ElectionName.IsReserved(l.Name) || ClusterLocks.NamesMember(l.Name));
        return new Contention(RootBlockers.Of(locks), locks, answer.Count - standbys);
    }

    /// <summary>Where the queries of one reading go.</summary>
    internal sealed record Source(ReplicatedLocks Locks, GroupStatus Status, CancellationToken Cancellation)
    {
        /// <summary>The one node that answers; null for the leader with a quorum.</summary>
        public NodeId? Only { get; init; }

        public DateTimeOffset Now => Locks.Client.Runtime.Time.GetUtcNow();

        /// <summary>The leader gets half of the usual time, so that a view is not much later without a quorum.</summary>
        public Task<TAnswer> AskAsync<TAnswer>(Func<long, Query> query)
            where TAnswer : class, IQueryAnswer => Only is null
                ? Locks.Client.AskAsync<TAnswer>(query, Consistency.Linearizable, Locks.Client.Settings.RequestTimeout / 2, Cancellation)
                : Locks.Client.AskAsync<TAnswer>(query, Consistency.Eventual, timeout: null, Cancellation, Only);

        public async Task<LockDetails> DescribeAsync(string name) => StatusMapping.Of(
            await AskAsync<QueueQueryAnswer>(id => new QueueQuery(default, id, name, IsLinearizable: true)).ConfigureAwait(false));

        /// <summary>The locks with a prefix after a name, as many as fill a page.</summary>
        public Task<LockListing> SearchAsync(string prefix, string after) =>
            new LockSearch(AskAsync<LockQueryAnswer>, prefix).ReadPageAsync(after);

        public async Task<IReadOnlyList<LockStatus>> SearchAllAsync(string prefix) =>
            (await new LockSearch(AskAsync<LockQueryAnswer>, prefix).ReadAllAsync().ConfigureAwait(false)).Items;

        public async Task<Page<SessionStatus>> ListSessionsAsync(long after)
        {
            var page = await AskAsync<SessionQueryAnswer>(
                id => new SessionQuery(default, id, new SessionId(after), IsLinearizable: true) { WantsExamples = true })
                .ConfigureAwait(false);
            return new Page<SessionStatus>([.. page.Sessions.Select(StatusMapping.Of)],
                page is { IsComplete: false, Sessions: [.., var last] } ? $"{last.View.Session.Value}" : null);
        }
    }
}

/// <summary>A part of a long list.</summary>
/// <param name="Items">The items.</param>
/// <param name="Next">The next page begins after this; null on the last.</param>
internal sealed record Page<T>(IReadOnlyList<T> Items, string? Next);
