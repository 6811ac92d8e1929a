using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using AcceptorCheckpoint = Akka.Consensus.Core.MultiPaxos.AcceptorCheckpoint;
using AcceptorState = Akka.Consensus.Core.MultiPaxos.AcceptorState;

namespace Akka.Consensus.Core.Administration;

/// <summary>
/// Begins a new group from what is left of another: a backup, or the journal of a survivor. The new group has one voter, and grows by
/// ordinary changes of members. Its log is the old one, followed by <see cref="BeginEpoch"/> and a stop-sign. So the application's state
/// machines are not needed until the node starts.
/// </summary>
/// <param name="Epoch">The new <see cref="Membership.Epoch"/>. It must be above the old group's.</param>
/// <param name="Group">A random number that identifies the new group.</param>
internal sealed record NewEpoch(int Epoch, long Group)
{
    /// <summary>A restored group's revisions begin at its epoch times this.</summary>
    public const long RevisionsPerEpoch = 1_000_000;

    /// <summary>See <see cref="BeginEpoch.Floor"/>.</summary>
    public long Floor { get; init; }

    /// <summary>The lowest epoch that the operator accepts for the tokens.</summary>
    public int MinTokenEpoch { get; init; }

    /// <summary>Whether the new group has seats, whatever the old one had.</summary>
    public bool HasSeats { get; init; }

    // Above the configurations and revisions of all earlier epochs, including those that the survivor has not heard of. A group
    // runs out of ids after a few thousand changes.
    private long First => Epoch * RevisionsPerEpoch;

    /// <summary>The events that make the acceptor of registers keep decided values. Store them before the log's checkpoint.</summary>
    public IEnumerable<IEvent> CarryOverRegisters(IEnumerable<Proposal> decided) =>
        MessageBatch.Split(decided).Select(part => new Voted(Ballot.Zero with { Configuration = First }, part));

    /// <summary>
    /// The log of a new journal that continues a backup. The snapshot must be stored before it. The old ids stay used: participants of old
    /// transactions would take a new node for the one that has their decision.
    /// </summary>
    public AcceptorCheckpoint Restore(NodeId self, long incarnation, Snapshot snapshot, Membership old) =>
        Continue(new Genesis(self, [], incarnation), position: 0, new ChainedLog(snapshot.Index, snapshot.Log), snapshot, old);

    /// <summary>
    /// The log that continues a survivor's. Entries that it has only accepted are kept, because clients may have seen them succeed.
    /// </summary>
    /// <returns>Null if the log is trimmed, and no snapshot stands for the missing entries.</returns>
    public AcceptorCheckpoint? Recover(AcceptorState survivor, Snapshot? snapshot)
    {
        var (log, genesis) = (survivor.Log, survivor.VotingPermission.Genesis!);
        if ((snapshot?.Index ?? LogIndex.Zero) < log.Start)
            return null;
        if (snapshot is not null && (snapshot.Index > log.Last || log.FingerprintAt(snapshot.Index) != snapshot.Log))
            log = new ChainedLog(snapshot.Index, snapshot.Log);
        return Continue(genesis, survivor.Mark.Position, log, snapshot, survivor.Membership);
    }

    /// <summary>The highest token of the snapshot, or the highest floor in the log after it.</summary>
    private static FencingToken LastToken(ChainedLog log, Snapshot? snapshot)
    {
        var locks = new LockTable(TableLimits.Standard);
        if (snapshot is { State.Length: > 0 })
        {
            var reader = new StateReader(snapshot.State.Join());
            MembershipCodec.Read(reader);
            try
            {
                new SessionTable(new StateMachineTable(locks, registered: [], report: (_, _) => { })).Read(snapshot.Index, reader);
            }
            catch (CannotApplyException)
            {
                // Only the application can read its state machines. They come after the locks.
            }
        }

        var entries = log.After(snapshot?.Index ?? log.Start);
        foreach (var floor in entries.Where(entry => entry is BeginEpoch or RaiseTokens or Reconfigure { RaisesTokens: true }))
            locks.Apply(LogIndex.Zero, floor);
        return locks.LastToken;
    }

    /// <summary>
    /// The tokens keep their epoch, so that a later group can exceed them without knowing of this one. But a clock that is behind the old
    /// tokens would let the new group repeat those that were granted after the backup.
    /// </summary>
    private int TokenEpochAfter(FencingToken last)
    {
        var least = last.Number < Floor ? last.Epoch : Math.Min(last.Epoch + 1, BeginEpoch.Max);
        return Math.Max(least, Math.Max(MinTokenEpoch, BeginEpoch.Usual));
    }

    private AcceptorCheckpoint Continue(Genesis genesis, long position, ChainedLog log, Snapshot? snapshot, Membership old)
    {
        var begin = new BeginEpoch(TokenEpochAfter(LastToken(log, snapshot))) { Floor = Floor };
        var last = log.Last + 2;
        var membership = new Membership
        {
            Group = Group,
            Lineage = old.WithLineage().Lineage,
            Epoch = Epoch,
            RestoredAt = Floor,
            Index = last,
            Level = Versions.Current,
            HasSeats = HasSeats,
            Revision = First,
            Configuration = First,
            Members = [new Member(genesis.Node, MemberRole.Voter, last, genesis.Incarnation)],
            Former = [genesis.Node],
            Retired = [.. old.UsedIds.Where(id => id != genesis.Node)],
        };
        return new AcceptorCheckpoint(genesis, position + 1, Ballot.Zero, Ballot.Zero, log.Start, log.FingerprintAt(log.Start),
            [.. log.After(log.Start), begin, new Reconfigure(membership, IsStopSign: true)], last)
        {
            Membership = membership,
        };
    }
}
