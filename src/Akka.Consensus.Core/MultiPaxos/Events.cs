using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>The acceptor promised to refuse every lower ballot.</summary>
internal sealed record Promised(Ballot Ballot) : IEvent;

/// <summary>
/// These entries replaced the acceptor's log after <paramref name="Previous"/>. One batch is one event, in one journal row.
/// </summary>
/// <param name="Ballot">The accepted ballot of the whole log from now on.</param>
/// <param name="Previous">Earlier entries after this index are dropped.</param>
/// <param name="Entries">The new entries.</param>
/// <param name="Committed">The commit index.</param>
internal sealed record Appended(Ballot Ballot, LogIndex Previous, IReadOnlyList<Command> Entries, LogIndex Committed) : IEvent;

/// <summary>The whole state of the acceptor, without the entries that snapshots replace. It replaces all earlier events.</summary>
/// <param name="Genesis">The identity of the journal.</param>
/// <param name="Position">How many events the journal has held, including this one and those that it replaces.</param>
/// <param name="Promised">The promised ballot.</param>
/// <param name="Accepted">The accepted ballot.</param>
/// <param name="Start">Entries up to this index are dropped.</param>
/// <param name="Log">The fingerprint of the log up to <paramref name="Start"/>.</param>
/// <param name="Entries">The entries after <paramref name="Start"/>.</param>
/// <param name="Committed">The commit index.</param>
internal sealed record AcceptorCheckpoint(Genesis Genesis, long Position, Ballot Promised, Ballot Accepted, LogIndex Start, Fingerprint Log,
    IReadOnlyList<Command> Entries, LogIndex Committed) : ICheckpoint
{
    /// <summary>The membership at the commit index; null if it is still that of <see cref="Genesis"/>.</summary>
    public Membership? Membership { get; init; }

    /// <summary>Whether the group has registered this journal.</summary>
    public bool IsAdmitted { get; init; } = true;
}

/// <summary>
/// The proposer may use ballots up to this round, and knows these journals of the voters. Stored before the first of the ballots is sent.
/// </summary>
internal sealed record ProposerCheckpoint(long Round, IReadOnlyList<KnownJournal> Journals) : ICheckpoint;
