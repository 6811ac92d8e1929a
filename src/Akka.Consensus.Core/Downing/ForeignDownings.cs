namespace Akka.Consensus.Core.Downing;

/// <summary>
/// The members that were downed without a decision in the log: by hand, or by Akka's resolver on another member. Nothing proves that they
/// have stopped. Not thread-safe.
/// </summary>
internal sealed class ForeignDownings(DowningSettings settings)
{
    // Each costs a connection attempt in every time to live.
    private const int MaxVoters = 16;

    // When each was last seen as a member.
    private readonly SortedDictionary<string, TimeSpan> _voters = new(StringComparer.Ordinal);

    // The members that were never seen to hold a member lock, and when their margins end.
    private readonly SortedDictionary<string, TimeSpan> _unleased = new(StringComparer.Ordinal);
    private TimeSpan _nextProbe = TimeSpan.MinValue;
    private TimeSpan? _confirmedAt;

    /// <summary>A removed voter that proves this member to be on the wrong side of a split; null if none is known.</summary>
    public string? Survivor { get; private set; }

    /// <summary>False while a downed member may still run singletons and shards without leases.</summary>
    public bool AllowsLeases => _unleased.Count == 0;

    /// <summary>Call this with each step while the member is down, but not yet removed.</summary>
    /// <param name="now">The time.</param>
    /// <param name="member">The downed member.</param>
    /// <param name="hasLeases">Whether it has declared that, or was seen to hold its member lock.</param>
    public void Observe(TimeSpan now, ClusterMember member, bool hasLeases)
    {
        if (!hasLeases)
            _unleased[member.Id] = now + settings.MarginWithoutLeases;
        if (member.Node is not null && (_voters.Count < MaxVoters || _voters.ContainsKey(member.Id)))
            _voters[member.Id] = now;
    }

    /// <summary>A member that has just started may see a downing before it can read the log.</summary>
    public void Read(Registry registry)
    {
        foreach (var id in registry.Downed.Keys)
            _voters.Remove(id);
        foreach (var id in registry.Downed.Keys.Concat(registry.Members.Keys))
            _unleased.Remove(id);
    }

    /// <summary>Looks for the removed voters while this member has no contact with a quorum, and forgets them once it has.</summary>
    public void Step(TimeSpan now, bool isConfirmed, Effects effects)
    {
        foreach (var (id, _) in _unleased.Where(margin => now >= margin.Value).ToList())
            _unleased.Remove(id);
        if (isConfirmed || _confirmedAt is null)
            _confirmedAt = now;
        if (now < _nextProbe)
            return;
        _nextProbe = now + settings.SessionTimeToLive;
        foreach (var id in _voters.Keys.Where(id => HadTimeToExit(now, id)).ToList())
        {
            if (isConfirmed)
                _voters.Remove(id);
            else
                effects.Tell(new ProbeMember(id));
        }
    }

    /// <summary>A process that this one has quarantined has answered at an address.</summary>
    /// <remarks>
    /// Akka never lifts the quarantine of a removed member. So this process lacks a quorum, and is cut off permanently from a voter that
    /// still runs. Its locks and leases have expired, so a restart costs nothing. A member that is rightly the last one never gets here,
    /// because the others have exited, and their successors are other processes.
    /// </remarks>
    public void Answered(TimeSpan now, string address)
    {
        if (now - _confirmedAt >= settings.SessionTimeToLive)
            Survivor ??= _voters.Keys.FirstOrDefault(id => ClusterLocks.AddressOf(id) == address && HadTimeToExit(now, id));
    }

    private bool HadTimeToExit(TimeSpan now, string id) => now - _voters[id] >= settings.SessionTimeToLive;
}
