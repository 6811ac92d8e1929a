using Akka.Consensus.Core;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>
/// The journal and the snapshots of a node on a seat. As in the product, one thread reads, writes and deletes the rows of all roles, and
/// another saves the snapshots.
/// </summary>
internal sealed class SeatStorage
{
    private static readonly TimeSpan LongestBackoff = TimeSpan.FromSeconds(1);

    private readonly SeatProcess _process;
    private readonly Node _node;
    private readonly List<RoleRows> _roles;
    private readonly Queue<(RoleHost Role, int Incarnation, Snapshot Snapshot)> _snapshots = new();
    private bool _isWorking;

    public SeatStorage(SeatProcess process, Node node)
    {
        (_process, _node) = (process, node);
        _roles = [.. node.Roles.Where(role => role.HasJournal).Select(role => new RoleRows(this, process, role))];
    }

    private bool IsClosed => _process.IsLeaving || _process.Holder.Phase == SeatPhase.Ended;

    /// <summary>Starts the journal's thread unless it runs. It first reads the journals of stopped roles, and starts those.</summary>
    public void WakeUp()
    {
        if (!_isWorking)
            _process.Run(Work());
        _isWorking = true;
    }

    public void Save(RoleHost role, Snapshot snapshot)
    {
        _snapshots.Enqueue((role, role.Incarnation, snapshot));
        if (_snapshots.Count == 1)
            _process.Run(SaveSnapshots());
    }

    private IEnumerable<Statement> Work()
    {
        while (!IsClosed && _roles.Exists(rows => rows.IsStopped || !rows.IsIdle || rows.DeleteUpTo is not null))
        {
            foreach (var statement in Read().Concat(Write()).Concat(Delete()))
                yield return statement;
        }

        _isWorking = false;
    }

    private IEnumerable<Statement> Read()
    {
        if (_roles.FindAll(rows => rows.IsStopped) is not [_, ..] stopped)
            yield break;
        yield return new Pause(LongestBackoff) { IsRandom = true };
        var (outcome, hasLearner) = (new Outcome(), stopped.Exists(rows => rows.Role.Address.Role == Role.Learner));
        var read = hasLearner ? new ReadSnapshot(_process.Holder.Seat!.Prefix + SeatProcess.SnapshotStream) : null;
        foreach (var statement in _process.Recover(stopped.ConvertAll(rows => rows.Stream), read, outcome))
            yield return statement;
        if (outcome.HasFailed || IsClosed)
            yield break;
        var snapshot = read?.Content is { } stored ? (Snapshot)MessageCodec.ReadEvent(stored) : null;
        if (!stopped.TrueForAll(rows => rows.TryRead(rows.Role.Address.Role == Role.Learner ? snapshot : null)))
        {
            _process.Farewell = new Farewell(IsDamaged: true);
            _process.Leave();
            yield break;
        }

        if (_node.IsUp)
            stopped.ForEach(rows => rows.Role.Start());
        else
            _node.Start();
    }

    private IEnumerable<Statement> Write()
    {
        var writers = _roles.FindAll(rows => !rows.IsIdle);
        if (writers.Count == 0)
            yield break;
        var (batches, outcome) = (writers.ConvertAll(rows => rows.NextBatch()), new Outcome());
        foreach (var statement in _process.Write(batches, outcome))
            yield return statement;
        foreach (var (rows, batch) in writers.Zip(batches).Where(write => !write.First.IsStopped))
        {
            if (outcome.HasFailed)
                rows.Role.Crash();
            else
                rows.Written(batch);
        }
    }

    private IEnumerable<Statement> Delete()
    {
        foreach (var rows in _roles)
        {
            if (rows.DeleteUpTo is not { } upTo)
                continue;
            var outcome = new Outcome();
            foreach (var statement in _process.Journal.Delete(rows.Stream, upTo, outcome))
                yield return statement;
            rows.Deleted(outcome.HasFailed);
        }
    }

    private IEnumerable<Statement> SaveSnapshots()
    {
        for (var isLast = false; !isLast;)
        {
            var ((role, incarnation, snapshot), outcome) = (_snapshots.Peek(), new Outcome());
            foreach (var statement in _process.Save(MessageCodec.Write(snapshot), outcome))
                yield return statement;
            _snapshots.Dequeue();
            isLast = _snapshots.Count == 0;
            if (role.Incarnation == incarnation)
                role.Receive(role.Address, new SnapshotSaved(snapshot.Index, !outcome.HasFailed));
        }
    }
}
