using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Simulation.Seats;

/// <param name="WriteInterval">The longest time between two writes of a node.</param>
/// <param name="TransactionRate">How many of a million writes include a transaction.</param>
internal sealed record StandInLoad(long WriteInterval, long TransactionRate);

/// <summary>A replica whose node writes random rows and snapshots. <see cref="SeatedNodes"/> decides what it reports.</summary>
internal sealed class StandInProcess : SeatProcess
{
    private static readonly string[] Streams = [LogStream, TransactionStreams[0]];

    private readonly SeatedNodes _group;
    private readonly StandInLoad _load;
    private NodeStatus _status = NodeStatus.Starting;
    private bool _hasRecovered;
    private bool _hasSnapshot;

    public StandInProcess(ReplicaSet replicas, string name, SeatedNodes group, StandInLoad load)
        : base(replicas, name) => (_group, _load) = (group, load);

    private StandInProcess(StandInProcess owner, Loan loan)
        : base(owner, loan) => (_group, _load) = (owner._group, owner._load);

    public override bool HasRecovered => _hasRecovered;

    private bool IsRunning => !IsLeaving && Holder.Phase != SeatPhase.Ended;

    public override void Start(IEnumerable<long> proofs)
    {
        base.Start(proofs);
        Run(WriteRows());
        Run(SaveSnapshots());
    }

    public void Report(NodeStatus status)
    {
        if (status.Membership.Revision != _status.Membership.Revision)
            WakeUp();
        _status = status;
    }

    public void Leave(Farewell farewell)
    {
        if (!IsLeaving)
            Farewell = farewell;
        Leave();
    }

    protected override NodeStatus ReadStatus() => _status with { IsStopping = StoppingSince is not null };

    protected override SeatProcess Borrow(Loan loan) => new StandInProcess(this, loan);

    protected override bool TryHandOver() => IsActive && _group.HasQuorum;

    private static Pause Wait(long longest) => new(TimeSpan.FromMicroseconds(longest)) { IsRandom = true };

    private IEnumerable<Statement> WriteRows()
    {
        while (IsRunning)
        {
            yield return Wait(HasRecovered ? _load.WriteInterval : Schedule.Second / 2);
            if (HasRecovered)
                yield return new Subprocedure(Write());
            else if (Holder.MayOpenJournal)
                yield return new Subprocedure(Recover());
        }
    }

    private IEnumerable<Statement> Recover()
    {
        var (seat, outcome) = (Holder.Seat!, new Outcome());
        var snapshot = _hasSnapshot ? null : new ReadSnapshot(seat.Prefix + SnapshotStream);
        yield return new Subprocedure(Recover([.. Streams.Select(stream => seat.Prefix + stream)], snapshot, outcome));
        if (outcome.HasFailed || Holder.Phase != SeatPhase.Held)
            yield break;
        if (_group.IsDamaged(seat.Id))
        {
            Leave(new Farewell(IsDamaged: true));
            yield break;
        }

        // As an acceptor does, a node begins its journal before it takes part.
        (_hasSnapshot, _hasRecovered) = (true, LastOf(seat.Prefix + LogStream) > seat.RowBase);
        if (!_hasRecovered)
            yield return new Subprocedure(Write());
    }

    private IEnumerable<Statement> Write()
    {
        // A node that has handed over its transactions accepts no further ones.
        var hasTransaction = Random.Chance(_load.TransactionRate) && StoppingSince is null;
        var batches = Array.ConvertAll(hasTransaction ? Streams : [LogStream], stream => NextBatch(Holder.Seat!.Prefix + stream));
        var outcome = new Outcome();
        yield return new Subprocedure(Write(batches, outcome));
        _hasRecovered = !outcome.HasFailed;
        if (outcome.HasFailed || !Random.Percent(30))
            yield break;
        yield return new Subprocedure(Journal.Delete(batches[0].Stream, upTo: batches[0].Last - 1, outcome));
    }

    private RowBatch NextBatch(string stream) => new(stream, LastOf(stream) + 1,
        [.. Enumerable.Range(0, (int)Random.Between(1, 3)).Select(_ => BitConverter.GetBytes(Random.Next()))]);

    private IEnumerable<Statement> SaveSnapshots()
    {
        while (IsRunning)
        {
            yield return Wait(4 * _load.WriteInterval);
            if (HasRecovered)
                yield return new Subprocedure(Save([], new Outcome()));
        }
    }
}
