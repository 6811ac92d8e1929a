using Akka.Consensus.Core;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>One role's stream in the database. The product's code chains, replays and sweeps its rows.</summary>
internal sealed class RoleRows : IRoleStorage
{
    // Far shorter than the product's delete-delay, so that late inserts find their numbers free again.
    private const long LongestDeleteDelay = 3 * Schedule.Second;

    private readonly SeatStorage _storage;
    private readonly SeatProcess _process;
    private readonly Queue<(IEvent Event, byte[] Row)> _pending = new();
    private readonly List<(long Number, IEvent? Event)> _recovered = [];
    private Snapshot? _snapshot;
    private RowChain? _chain;
    private JournalSweeper? _sweeper;

    public RoleRows(SeatStorage storage, SeatProcess process, RoleHost role)
    {
        (_storage, _process, Role, Stream) = (storage, process, role, $"{process.Holder.Seat!.Prefix}{role.Address.Role}");
        role.Storage = this;
    }

    public RoleHost Role { get; }

    public string Stream { get; }

    /// <summary>Whether the role waits for its journal to be read.</summary>
    public bool IsStopped => _chain is null;

    public bool IsIdle => _pending.Count == 0;

    /// <summary>The last row that the sweeper wants deleted; null if it waits for no deletion.</summary>
    public long? DeleteUpTo { get; private set; }

    private long Base => _process.Holder.Seat!.RowBase;

    /// <summary>Prepares the next start of the role, and returns false if its journal is damaged.</summary>
    public bool TryRead(Snapshot? snapshot)
    {
        _chain = new RowChain("the database", Stream, Shell.Serializer);
        _snapshot = snapshot;
        _recovered.Clear();
        try
        {
            foreach (var (_, number, row) in _process.Journal.Rows.Read(Stream, Base + 1, long.MaxValue))
                _recovered.Add((number - Base, _chain.Read(new StoredRow(row), number - Base)));
            _chain.Complete();
        }
        catch (JournalException refusal)
        {
            return Refuse(refusal.Message);
        }

        if (Base + _chain.Count != _process.LastOf(Stream))
            return Refuse($"It cannot read row {_process.LastOf(Stream)} of {Stream}.");

        // The observers have not yet seen the rows whose writer never learned that they were stored.
        foreach (var change in _recovered.Select(row => row.Event).Prepend(snapshot).OfType<IEvent>())
            Role.Group.Observers.BecameDurable(Role, change);
        return true;
    }

    public JournalSweeper NewSweeper() => _sweeper = new JournalSweeper(Delete);

    public void Replay(RoleDriver driver)
    {
        if (_snapshot is not null)
            driver.Recover(_snapshot);
        _recovered.ForEach(row => driver.Recover(row.Number, row.Event));
    }

    public void Append(IEvent change)
    {
        _pending.Enqueue((change, _chain!.Add(change).Bytes));
        _storage.WakeUp();
    }

    public void Save(Snapshot snapshot) => _storage.Save(Role, snapshot);

    public void ScheduleDeletion(Action delete)
    {
        var incarnation = Role.Incarnation;
        _process.After(_process.World.Disks.Between(1, LongestDeleteDelay), () =>
        {
            if (Role.Incarnation == incarnation)
                delete();
        });
    }

    public int Crash()
    {
        var lost = _pending.Count;
        _pending.Clear();
        (_chain, _sweeper, DeleteUpTo) = (null, null, null);
        return lost;
    }

    /// <summary>All rows that wait.</summary>
    public RowBatch NextBatch() => new(Stream, _process.LastOf(Stream) + 1, [.. _pending.Select(pending => pending.Row)]);

    /// <summary>A batch counts, so the messages that have waited for it may leave.</summary>
    public void Written(RowBatch batch)
    {
        for (var number = batch.First; number <= batch.Last && _pending.TryDequeue(out var next); number++)
        {
            Role.Group.Stored(Role, next.Event);
            Role.Written(number - Base, next.Event);
        }
    }

    public void Deleted(bool hasFailed)
    {
        DeleteUpTo = null;
        if (hasFailed)
            _sweeper?.Failed();
        else
            _sweeper?.Swept();
    }

    /// <summary>A write or a deletion that is on its way during a loss leaves a gap, unless its holder repairs the journal.</summary>
    private bool Refuse(string reason)
    {
        if (!_process.World.IsExcused(Excuse.HolderStoppedBeforeItsRepair, _process.Replicas.Checker.MayLoseVotes))
            throw new ViolationException("journal", $"{_process.Name} refuses a journal that has lost no row. {reason}");
        return false;
    }

    private void Delete(long upTo)
    {
        DeleteUpTo = Base + upTo;
        _storage.WakeUp();
    }
}
