using System.Collections.Immutable;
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
    private TimeSpan? _misplacedSince;
    private TimeSpan? _challengedAt;

    /// <summary>Whether this process must restart to take a voter's seat. A running node cannot change its id.</summary>
    public bool MustRestart => view.HasWaited(_misplacedSince);

    /// <summary>Tells an operator why the group has no quorum, if the seats explain that; otherwise null.</summary>
    public string? DescribeLoss(Seat own)
    {
        var table = view.Table;
        var missing = table.Needed.Where(seat => seat.Index != own.Index && (seat.IsFree || IsSilent(seat))).ToList();
        if (!view.HasWaited(_lacksQuorumSince) || !(LacksMajority(table.Voters) || LacksMajority(table.Former)))
            return null;
        var usable = missing.FindAll(seat => !seat.IsDamaged);
        var found = $"The group has no quorum, and no process runs on the voters' seats {string.Join(", ", missing.Select(s => s.Name))}.";
        if (usable.Count == 0)
            return $"{found} Their journals are damaged. Stop all replicas, and restore the database.";
        var wait = usable.Min(seat => view.RemainingWait(seat) ?? TimeSpan.Zero);
        return $"{found} {(usable.Exists(seat => seat.Successor != 0) ? "A waiting replica" : "Start another replica. It")} can take one "
            + (wait > TimeSpan.Zero ? $"in {Math.Ceiling(wait.TotalSeconds)} s." : "immediately.");

        bool LacksMajority(IReadOnlyList<NodeId> voters) =>
            voters.Count > 0 && 2 * missing.Count(seat => voters.Contains(seat.Id)) >= voters.Count;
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
        var blocksQuorum = _lacksQuorumSince is not null && (LacksHolders(reported, reported.Voters) || MayHideVoter(reported, own));

        // Until a change of voters is complete, no node is added and no vote is handed over.
        var blocksChange = !node.IsStopping && !reported.Former.Contains(own.Id) && LacksHolders(reported, reported.Former);
        _misplacedSince = Since(_misplacedSince, !reported.Voters.Contains(own.Id) && (blocksQuorum || blocksChange));
        if (!view.HasWaited(_lacksQuorumSince) || view.Now - _challengedAt < 3 * settings.Patience)
            return table;
        _challengedAt = view.Now;
        return table.Challenging(table.Needed.Where(seat => seat.Index != own.Index));
    }

    /// <summary>Whether no majority of some voters' seats is held, and one of them could be taken.</summary>
    private static bool LacksHolders(SeatTable table, ImmutableArray<NodeId> voters)
    {
        var seats = table.Seats.Where(seat => voters.Contains(seat.Id)).ToList();
        return 2 * seats.Count(seat => !seat.IsFree) <= voters.Length && seats.Exists(seat => seat is { IsFree: true, IsDamaged: false });
    }

    /// <summary>
    /// The table's voters may be outdated. If their journals are damaged, only another seat's journal can name the present ones. Each
    /// restart leads to an earlier seat, so this search ends.
    /// </summary>
    private static bool MayHideVoter(SeatTable table, Seat own) => !table.IsMajority(seat => !seat.IsDamaged)
        && table.Seats.Take(own.Index).Any(seat => seat is { IsFree: true, IsDamaged: false, IsRemoved: false, Successor: 0 });

    // A running holder answers with its next poll.
    private bool IsSilent(Seat seat) => seat.Wait - view.RemainingWait(seat) >= 3 * settings.PollInterval;

    private TimeSpan? Since(TimeSpan? since, bool holds) => holds ? since ?? view.Now : null;
}
