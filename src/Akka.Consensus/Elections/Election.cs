using System.Runtime.CompilerServices;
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
        using var log = new ElectionLog(_lock, consistency, locks.Client, locks.ElectionFeeds);
        var observer = new Observer(log, locks.Client.Settings.ObserveInterval, Runtime);
        await foreach (var change in observer.RunAsync(cancellationToken).ConfigureAwait(false))
            yield return change;
    }

    public async Task<ElectedLeader?> GetLeaderAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        await locks.ListAsync(_lock, Consistency.Linearizable, timeout, cancellationToken).ConfigureAwait(false) is [var held]
            ? new ElectedLeader(held.Token, held.Value ?? "")
            : null;
}
