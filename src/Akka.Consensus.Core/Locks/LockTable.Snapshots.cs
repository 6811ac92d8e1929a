namespace Akka.Consensus.Core.Locks;

// How the table is written to a snapshot, and restored from one.
internal partial class LockTable
{
    /// <summary>Writes the whole table into a snapshot.</summary>
    public virtual void Write(StateWriter writer)
    {
        _revoked.Write(writer);
        WriteToken(writer, _lastNumber);
        new LockTableCodec(WriteToken).Write(writer, _locks.All, _locks.Count, _delays.All);
    }

    private void Read(StateReader reader)
    {
        _lastNumber = reader.ReadNumber();
        var (locks, claims, delays) = LockTableCodec.Read(reader);
        foreach (var named in locks)
            _locks.Add(named);
        foreach (var claim in claims.OrderBy(c => c.Owner.Sequence))
            Add(claim);
        foreach (var delay in delays)
            _delays.Begin(delay);
        _delays.ClearChanges();
    }

    /// <summary>Removes all locks, before a snapshot is read.</summary>
    public void Forget()
    {
        foreach (var claim in _claims.All)
            Usage.AddLocks(claim.Owner.Session, -claim.Bytes, -claim.DelayBytes);
        _delays.Clear();
        _locks.Clear();
        _claims.Clear();
        _revoked.Clear();
        _notices.Clear();
        _events.Clear();
    }
}
