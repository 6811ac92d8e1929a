using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.Downing;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>
/// Finds out who listens at an address before this process joins through it. The <see cref="JoinCheck"/> alone would be safe, but a wrong
/// join costs a restart, and disturbs the other cluster. No call waits for a response. Not thread-safe.
/// </summary>
internal sealed class JoinTargets(ExtendedActorSystem system)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<Address, Affiliation?> _responses = new();
    private readonly Dictionary<Address, (TimeSpan First, TimeSpan Last)> _asked = [];
    private readonly HashSet<Address> _reported = [];

    /// <summary>Asks those addresses that were not asked lately.</summary>
    public void Refresh(IEnumerable<Address> addresses)
    {
        var now = Clock.Now;
        foreach (var address in addresses.Where(MayContact))
        {
            var wasAsked = _asked.TryGetValue(address, out var times);
            if (wasAsked && now - times.Last < Interval)
                continue;
            _asked[address] = (wasAsked ? times.First : now, now);
            _ = AskAsync(address);
        }
    }

    /// <inheritdoc cref="Actors.Peering.Contacts"/>
    public bool MayContact(Address address) => Consensus.Get(system).Peers.Routes.Gates.Contacts?.Contains(address) != false;

    /// <summary>Whether a process has responded at an address, and may belong in the same cluster as this one.</summary>
    public bool Permits(Address address) => _responses.ContainsKey(address) && !IsForeign(address);

    /// <summary>Whether the first response from an address may still be on its way.</summary>
    public bool IsPending(Address address, TimeSpan patience) =>
        !_responses.ContainsKey(address) && _asked.TryGetValue(address, out var times) && Clock.Now - times.First < patience;

    /// <summary>Whether the process at an address has reported that it is in no cluster.</summary>
    public bool IsOutside(Address address) => _responses.GetValueOrDefault(address) is { Stage: JoinStage.Outside };

    /// <summary>Whether the process at an address belongs in a different cluster. Logs that once.</summary>
    public bool IsForeign(Address address)
    {
        if (_responses.GetValueOrDefault(address) is not { } theirs || JoinCheck.Of(system).Describe().FindConflict(theirs) is not { } why)
            return false;
        if (_reported.Add(address))
            system.ConsensusLog().Warning("This node does not join through {0}. That process {1}. {2}", address, why, JoinCheck.Remedy);
        return true;
    }

    private async Task AskAsync(Address address)
    {
        if (await AffiliationActor.AskAsync(system, address).ConfigureAwait(false) is (true, var theirs))
            _responses[address] = theirs;
    }
}
