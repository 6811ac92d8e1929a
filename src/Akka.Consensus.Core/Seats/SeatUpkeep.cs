using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Seats;

/// <summary>What the shell knows about the node that runs on a seat. Immutable.</summary>
/// <param name="Address">The process's Akka address; empty until it has one.</param>
/// <param name="Membership">The newest membership that the node knows to be chosen.</param>
internal sealed record NodeStatus(string Address, Membership Membership)
{
    public static NodeStatus Starting { get; } = new("", Membership.Unknown);

    public bool Leads { get; init; }

    /// <summary>Whether the node reaches no leader and no majority of the voters.</summary>
    public bool LacksQuorum { get; init; }

    public bool IsStopping { get; init; }

    /// <summary>The longest time to live of a session that the node knows.</summary>
    public TimeSpan LongestSession { get; init; }

    /// <summary>The wall clock, only for display.</summary>
    public TimeSpan UnixTime { get; init; }

    /// <summary>The <see cref="DataLoss.NoticedIn"/> of the loss that an operator has cleared on this node; 0 for none.</summary>
    public long ClearedLoss { get; init; }
}

/// <summary>Decides what a holder writes into the table. An idle group adds no row.</summary>
internal sealed class SeatUpkeep(SeatSettings settings, SeatView view)
{
    private TimeSpan? _outdatedSince;
    private TimeSpan? _lacksQuorumSince;
    private TimeSpan? _changingSince;
    private TimeSpan? _misplacedSince;
    private TimeSpan? _challengedAt;

    /// <summary>Whether this process must restart to take a seat that it cannot borrow. A running node cannot change its id.</summary>
    public bool MustRestart => view.HasWaited(_misplacedSince);

    /// <summary>Tells an operator why the group has no quorum, if the seats explain that; otherwise null.</summary>
    public string? DescribeMissingQuorum(Seat own)
    {
        var table = view.Table;
        var missing = table.Needed.Where(seat => seat.Index != own.Index && (seat.IsFree || view.IsSilent(seat))).ToList();
        var excess = Math.Max(Excess(table.Voters), Excess(table.Former));
        if (!view.HasWaited(_lacksQuorumSince) || excess <= 0)
            return null;
        var waits = missing.Where(seat => !seat.IsDamaged).Select(seat => view.RemainingWait(seat) ?? TimeSpan.Zero).Order().ToList();
        var found = $"The group has no quorum, and no process runs on the voters' seats {string.Join(", ", missing.Select(s => s.Name))}.";
        return waits.Count < excess
            ? $"{found} Their journals are damaged. Stop all replicas, and restore the database."
            : $"{found} A running replica takes their place in about {Math.Max(5, Math.Ceiling(waits[excess - 1].TotalSeconds))} s.";

        // How many more seats lack a process than a majority can do without.
        int Excess(IReadOnlyList<NodeId> voters) => missing.Count(seat => voters.Contains(seat.Id)) - ((voters.Count - 1) / 2);
    }

    /// <summary>The table with this holder's changes.</summary>
    public SeatTable Next(SeatTable table, Seat own, NodeStatus node)
    {
        var answer = own with { ChallengedIn = 0, Address = node.Address, IsStopping = node.IsStopping };
        if (answer != own)
            table = table.With(answer with { AnsweredIn = table.Next });

        // The leader goes first, so that the nodes do not race for each row.
        var reported = table.With(node.Membership);
        _outdatedSince = Since(_outdatedSince, !ReferenceEquals(reported, table));
        if (node.Leads || !ReferenceEquals(table, view.Table) || view.Now - _outdatedSince >= 2 * settings.PollInterval)
            table = reported;

        _lacksQuorumSince = Since(_lacksQuorumSince, node is { LacksQuorum: true, IsStopping: false });
        _changingSince = Since(_changingSince, !reported.Former.IsEmpty && !node.IsStopping);
        var isMisplaced = !reported.Voters.Contains(own.Id) && (LacksFounder(reported) || MayHideVoter(reported, own));
        _misplacedSince = Since(_misplacedSince, _lacksQuorumSince is not null && isMisplaced);

        // Only a challenge frees the seat of a crashed voter. A change of voters needs a majority of the former ones too.
        var isStuck = view.HasWaited(_lacksQuorumSince, 2 * settings.PollInterval) || view.HasWaited(_changingSince, settings.Patience / 2);
        if (!isStuck || view.Now - _challengedAt < settings.Patience)
            return table;
        _challengedAt = view.Now;
        return table.Challenging(table.Needed.Where(seat => seat.Holder != own.Holder));
    }

    /// <summary>Whether the first seat has become free before the group was created.</summary>
    private static bool LacksFounder(SeatTable table) => table is { Revision: 0, Seats: [{ IsFree: true, IsDamaged: false }, ..] };

    /// <summary>
    /// The table's voters may be outdated. If their journals are damaged, only another seat's journal can name the present ones. Each
    /// restart leads to an earlier seat, so this search ends.
    /// </summary>
    private static bool MayHideVoter(SeatTable table, Seat own) => !table.IsMajority(seat => !seat.IsDamaged)
        && table.Seats.Take(own.Index).Any(seat => seat is { IsFree: true, IsDamaged: false, IsRemoved: false, Successor: 0 });

    private TimeSpan? Since(TimeSpan? since, bool holds) => holds ? since ?? view.Now : null;
}
