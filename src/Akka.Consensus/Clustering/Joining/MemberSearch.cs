using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>
/// Finds the members that may be running in the Akka cluster. Two clusters never merge, so a process forms one only if this finds none.
/// Not thread-safe.
/// </summary>
internal sealed class MemberSearch(ActorSystem system, JoinTargets targets)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(3);

    private readonly Address _own = Cluster.Cluster.Get(system).SelfAddress;
    private readonly LostMembers _lost = new(ClusterName.Of(system));
    private EventPosition? _readUpTo;
    private TimeSpan? _quorumSince;

    // Null if unknown. Standalone voters have a quorum long before this process starts, and an old loss needs no further wait.
    private TimeSpan? _lastLossAt;
    private bool _hasReportedWait;

    private SessionClient Client => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client;

    /// <summary>The addresses of the members that hold their locks, or else of those that may take them again.</summary>
    /// <param name="mayRun">False for a member that the caller knows to be gone; null for none.</param>
    /// <returns>Null if no quorum responds.</returns>
    public async Task<List<Address>?> FindAsync(Func<Registration, Address, bool>? mayRun)
    {
        if (await RegistryReader.TryReadAsync(Client, ClusterName.Of(system)).ConfigureAwait(false) is not { } registry)
        {
            _quorumSince = null;
            return null;
        }

        _quorumSince ??= Clock.Now;
        if (Running(registry.Members).Select(member => member.Address).ToList() is [_, ..] registered)
            return registered;

        // The events are read after the locks, so they include the loss of each lock that was missing, and any grant since then.
        if (!await TryReadEventsAsync().ConfigureAwait(false))
            return null;
        if (Running(_lost.TakeGranted()).Select(member => member.Address).ToList() is [_, ..] granted)
            return granted;
        var waited = Clock.Now - (_lastLossAt < _quorumSince ? _lastLossAt.Value : _quorumSince.Value);
        var awaited = Running(_lost.All).Where(member => MayReturn(member.Registration, member.Address, waited))
            .Select(member => member.Address).ToList();
        if (awaited.Count > 0 && waited >= LongWait)
            ReportWait(awaited);
        return awaited;

        IEnumerable<(Registration Registration, Address Address)> Running(IReadOnlyDictionary<string, Registration> members) => members
            .Where(member => !registry.Downed.ContainsKey(member.Key)).Select(member => (member.Value, Address: AddressOf(member.Key)))
            .Where(member => mayRun?.Invoke(member.Value, member.Address) != false);
    }

    private Address AddressOf(string id) => Address.Parse($"{_own.Protocol}://{_own.System}@{ClusterLocks.AddressOf(id).Split('@')[^1]}");

    private bool MayReturn(Registration member, Address address, TimeSpan waited)
    {
        if (address == _own || waited >= Consensus.Get(system).Setup.PatienceWith(member.Node, address))
            return false;
        targets.Refresh([address]);
        return !targets.IsOutside(address);
    }

    private async Task<bool> TryReadEventsAsync()
    {
        var filter = new NameFilter(names: 2);
        filter.Add(ClusterLocks.MemberPrefix, isPrefix: true);
        filter.Add(ClusterLocks.DownedPrefix, isPrefix: true);
        try
        {
            EventQueryAnswer page;
            do
            {
                page = await Client.AskAsync<EventQueryAnswer>(
                    id => new EventQuery(default, id, _readUpTo, Name: null, IsLinearizable: true) { Filter = new Value(filter.Bytes) },
                    Patience, CancellationToken.None).ConfigureAwait(false);
                foreach (var (place, happened) in page.Events.Index())
                {
                    _lost.Observe(happened);
                    if (happened.Kind == LockEventKind.Lost)
                        _lastLossAt = Clock.Now - page.Ages.ElementAtOrDefault(place);
                }

                _readUpTo = page.UpTo;
            }
            while (!page.IsComplete);
            return true;
        }
        catch (Exception failure) when (RegistryReader.IsUnanswered(failure))
        {
            return false;
        }
    }

    private void ReportWait(List<Address> awaited)
    {
        if (_hasReportedWait)
            return;
        _hasReportedWait = true;
        system.ConsensusLog().Info("This node forms no Akka cluster yet, because the members at {0} may have survived the outage of the "
            + "quorum. It waits for them for akka.consensus.client.session-ttl, or for seats.takeover-wait while they hold a seat.",
            string.Join(", ", awaited));
    }
}
