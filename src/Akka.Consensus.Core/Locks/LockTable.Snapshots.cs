using System.Runtime.CompilerServices;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

// How the table is written to a snapshot, and restored from one.
internal partial class LockTable
{
    /// <summary>Every later token is above this one.</summary>
    public FencingToken LastToken => new(_lastNumber);

    /// <summary>Writes the whole table into a snapshot.</summary>
    public virtual void Write(StateWriter writer)
    {
        _revoked.Write(writer);
        WriteToken(writer, _lastNumber);
        new LockTableCodec(WriteToken).Write(writer, _store.Locks, _store.LockCount, _delays.All);
    }

    private void Read(StateReader reader)
    {
        _lastNumber = reader.ReadNumber();
        var (locks, claims, delays) = LockTableCodec.Read(reader, AddPlain);
        foreach (var named in locks)
            _store.Add(named);
        _contended.UnionWith(locks.Where(named => named.First is not null));
        foreach (var claim in claims.OrderBy(c => c.Owner.Sequence))
            Add(claim);
        foreach (var named in locks)
        {
            foreach (var waiter in named.Waiters)
                _store.MarkAwaited(named, waiter);
        }

        foreach (var delay in delays)
            _delays.Begin(delay, History.NoTime);
        _delays.ClearChanges();
    }

    [MethodImpl(StateReader.Optimized)]
    private void AddPlain(NamedLock named)
    {
        _store.AddPacked(named);
        Usage.AddLocks(named.FirstHolder!.Owner.Session, named.FirstHolder.Bytes);
    }

    /// <summary>Removes all locks, before a snapshot is read.</summary>
    public void Forget()
    {
        foreach (var claim in _store.Claims)
            Usage.AddLocks(claim.Owner.Session, -claim.Bytes, -claim.DelayBytes);
        _delays.Clear();
        _store.Clear();
        _revoked.Clear();
        _contended.Clear();
        _callers = new Callers();
        _freed.Clear();
        _notices.Clear();
        _events.Clear();
    }
}
