using System.Runtime.CompilerServices;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// The format of the lock table in a snapshot: each lock with its holders and waiters, in order. A claim on several locks is written with
/// its first lock. The other locks only refer to it.
/// </summary>
/// <param name="writeToken">Writes a token.</param>
internal sealed class LockTableCodec(Action<StateWriter, long> writeToken)
{
    public void Write(StateWriter writer, IEnumerable<NamedLock> locks, int count, IReadOnlyCollection<LockDelay> delays)
    {
        writer.Write(count);
        foreach (var named in locks)
        {
            writer.Write(named.Name);
            writer.Write(named.Permits);
            WriteHolders(writer, named);
            Write(writer, named, named.Waiters);
        }

        writer.Write(delays.Count);
        foreach (var delay in delays)
        {
            writeToken(writer, delay.Token.Value);
            writer.Write(delay.Name);
            writer.Write(delay.Duration.Ticks);
            writer.Write(delay.Client.Value ?? "");
            writer.Write(delay.At.Value);
        }
    }

    /// <param name="reader">The snapshot.</param>
    /// <param name="takePlain">Takes each plain lock at once, so that the objects of all never exist together.</param>
    /// <returns>The other locks and their claims, and the delays.</returns>
    public static (List<NamedLock> Locks, List<Claim> Claims, List<LockDelay> Delays) Read(StateReader reader, Action<NamedLock> takePlain)
    {
        var (locks, claims) = (new List<NamedLock>(), new List<Claim>());
        var (uses, later) = (new List<Use>(), new List<Use>());
        for (var count = reader.ReadCount(); count > 0; count--)
        {
            var named = new NamedLock(reader.ReadText(), reader.ReadInt());
            uses.Clear();
            ReadUses(reader, named, isHeld: true, uses);
            ReadUses(reader, named, isHeld: false, uses);

            // A claim that is written with another lock may not have been read yet. The claims of a lock must be restored in order.
            if (uses.TrueForAll(use => use.Claim is not null))
                uses.ForEach(use => use.Restore(use.Claim!));
            else
                later.AddRange(uses);
            if (named.IsPlain)
            {
                takePlain(named);
                continue;
            }

            locks.Add(named);
            claims.AddRange(uses.Select(use => use.Claim).OfType<Claim>());
        }

        var onSeveral = claims.Where(c => c.Places.Length > 1).ToDictionary(c => c.Owner);
        later.ForEach(use => use.Restore(use.Claim ?? onSeveral[use.Owner]));

        var delays = new List<LockDelay>();
        for (var count = reader.ReadCount(); count > 0; count--)
            delays.Add(ReadDelay(reader));
        return (locks, claims, delays);
    }

    private static LockDelay ReadDelay(StateReader reader)
    {
        var (token, name, duration) = (new FencingToken(reader.ReadNumber()), reader.ReadText(), TimeSpan.FromTicks(reader.ReadNumber()));
        var client = reader.ReadText() is { Length: > 0 } known ? new ClientId(known) : default;
        return new LockDelay(token, name, duration, new LogIndex(reader.ReadNumber())) { Client = client };
    }

    /// <summary>A claim holds or waits for a lock. The claim itself is there only if that is its first lock.</summary>
    private readonly record struct Use(NamedLock Lock, RequestId Owner, int Place, Claim? Claim)
    {
        [MethodImpl(StateReader.Optimized)]
        public void Restore(Claim claim)
        {
            claim.Places[Place].Lock = Lock;
            Lock.Restore(claim);
        }
    }

    [MethodImpl(StateReader.Optimized)]
    private static void ReadUses(StateReader reader, NamedLock named, bool isHeld, List<Use> uses)
    {
        for (var count = reader.ReadCount(); count > 0; count--)
        {
            var owner = new RequestId(new SessionId(reader.ReadNumber()), reader.ReadNumber());
            var place = reader.ReadInt();
            uses.Add(new Use(named, owner, place, place == 0 ? ReadClaim(reader, owner, isHeld) : null));
        }
    }

    [MethodImpl(StateReader.Optimized)]
    private static Claim ReadClaim(StateReader reader, RequestId owner, bool isHeld)
    {
        var ownerId = reader.ReadNumber();
        var delay = TimeSpan.FromTicks(reader.ReadNumber());
        var value = reader.ReadOptionalText();
        var note = reader.ReadOptionalText();
        var claim = new Claim(owner, ownerId, reader.ReadCount(), delay, value) { IsHeld = isHeld };
        foreach (ref var place in claim.Places)
            (place.Mode, place.Count, place.Token) = ((LockMode)reader.ReadInt(), reader.ReadInt(), new FencingToken(reader.ReadNumber()));
        if (note is not null)
            claim.SetNote(note);
        return claim;
    }

    // Most locks have one holder. A collection for each would be most of the cost of a snapshot.
    private void WriteHolders(StateWriter writer, NamedLock named)
    {
        if (named.SoleHolder is not { } sole)
        {
            Write(writer, named, named.Holders);
            return;
        }

        writer.Write(1);
        Write(writer, named, sole);
    }

    private void Write(StateWriter writer, NamedLock named, IReadOnlyCollection<Claim> claims)
    {
        writer.Write(claims.Count);
        foreach (var claim in claims)
            Write(writer, named, claim);
    }

    private void Write(StateWriter writer, NamedLock named, Claim claim)
    {
        var place = claim.IndexOf(named);
        writer.Write(claim.Owner.Session.Value);
        writer.Write(claim.Owner.Sequence);
        writer.Write(place);
        if (place == 0)
            Write(writer, claim);
    }

    private void Write(StateWriter writer, Claim claim)
    {
        writer.Write(claim.OwnerId.IsExplicit ? claim.OwnerId.Id : 0);
        writer.Write(claim.Delay.Ticks);
        writer.WriteOptional(claim.Value);
        writer.WriteOptional(claim.Note);
        writer.Write(claim.Places.Length);
        foreach (var place in claim.Places)
        {
            writer.Write((long)place.Mode);
            writer.Write(place.Count);
            writeToken(writer, place.Token.Value);
        }
    }
}
