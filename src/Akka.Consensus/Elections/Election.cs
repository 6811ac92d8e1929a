using System.Runtime.CompilerServices;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;

namespace Akka.Consensus.Elections;

/// <summary>An election among the clients of one group.</summary>
/// <param name="name">Its name.</param>
/// <param name="locks">The locks of the ActorSystem.</param>
internal sealed class Election(string name, ReplicatedLocks locks) : IElection
{
    private readonly string _lock = ElectionName.ToLock(name);

    public string Name => name;

    public ClientRuntime Runtime => locks.Client.Runtime;

    public async Task<Leadership> CampaignAsync(string value, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        var all = new ReplicatedLock(new Acquire(_lock, Waits: true), new LockOptions { Value = value }.Checked(), locks.Client);
        return new Leadership(name, value, await all.AsStandby().AcquireAsync(timeout, cancellationToken).ConfigureAwait(false));
    }

    public async IAsyncEnumerable<LeaderChange> ObserveAsync(Consistency consistency = default,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        // Each enumeration has its own observer.
        await foreach (var change in new Observer(new Log(_lock, consistency, locks),
            locks.Client.Settings.ObserveInterval, Runtime).RunAsync(cancellationToken).ConfigureAwait(false))
            yield return change;
    }

    public Task<ElectedLeader?> GetLeaderAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        LeaderAsync(locks, _lock, timeout, cancellationToken);

    private static async Task<ElectedLeader?> LeaderAsync(ReplicatedLocks locks, string lockName, TimeSpan? timeout,
        CancellationToken cancellationToken) =>
        await locks.ListAsync(lockName, Consistency.Linearizable, timeout, cancellationToken).ConfigureAwait(false) is [var held]
            ? new ElectedLeader(held.Token, held.Value ?? "")
            : null;

    /// <summary>Reads the events of the election's lock.</summary>
    private sealed class Log(string lockName, Consistency consistency, ReplicatedLocks locks) : IElectionLog
    {
        /// <summary>
        /// The timeout for each of several nodes that are asked concurrently. A node that is down must not delay the others.
        /// </summary>
        private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

        public int Epoch => locks.Client.Epoch();

        public Task<EventPage> ReadAsync(EventPosition after, bool isNewest, CancellationToken cancellationToken) =>
            locks.ListEventsAsync(after, lockName, isNewest
                ? Consistency.Linearizable : consistency, only: null, timeout: null, cancellationToken);

        public Task<EventPage> WaitAsync(EventPosition after, CancellationToken cancellationToken) =>
            locks.ListEventsAsync(after, lockName, consistency, only: null, timeout: null, cancellationToken, mayWait: true);

        public async Task<IReadOnlyList<Func<Task<EventPage>>>> OthersAsync(EventPosition after, CancellationToken cancellationToken)
        {
            var status = await locks.GetStatusAsync(timeout: null, cancellationToken).ConfigureAwait(false);
            return [.. status.Members.Select(m => (Func<Task<EventPage>>)(() =>
                locks.ListEventsAsync(after, lockName, Consistency.Eventual, new NodeId(m.Id), Limit, cancellationToken)))];
        }

        public Task<ElectedLeader?> LeaderAsync(CancellationToken cancellationToken) =>
            Election.LeaderAsync(locks, lockName, timeout: null, cancellationToken);
    }
}
