using System.Runtime.CompilerServices;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// The locks in <see cref="Slots"/> consecutive slots of <see cref="PackedLocks"/>. Their names share one array, which is replaced when it
/// is too small or much too large. So no change copies more than one page. Not thread-safe.
/// </summary>
internal sealed class LockPage
{
    public const int Slots = 128;

    // In characters, so that the array of a page with few names is not replaced with every change.
    private const int Spare = 128;

    private readonly Entry[] _entries = new Entry[Slots];
    private char[] _names = [];
    private int _end;
    private int _live;

    /// <summary>A lock and its holder. In a free slot, the name is empty.</summary>
    private record struct Entry(RequestId Owner, FencingToken Token, long Since, int NameAt, int NameLength);

    /// <summary>The size of its arrays, in bytes.</summary>
    public long Bytes => Slots * Unsafe.SizeOf<Entry>() + _names.Length * sizeof(char);

    public ReadOnlySpan<char> NameAt(int slot) => NameOf(At(slot));

    /// <summary>The number of the holder's request.</summary>
    public long SequenceAt(int slot) => At(slot).Owner.Sequence;

    /// <summary>Stores a plain lock in a free slot.</summary>
    [MethodImpl(StateReader.Optimized)]
    public void Write(int slot, NamedLock named)
    {
        var (name, holder) = (named.Name, named.FirstHolder!);
        _live += name.Length;
        if (_end + name.Length > _names.Length)
            MoveNames();
        name.CopyTo(_names.AsSpan(_end));
        At(slot) = new Entry(holder.Owner, holder.Token, holder.Since?.Ticks ?? long.MinValue, _end, name.Length);
        _end += name.Length;
    }

    /// <summary>A copy of a lock, with its holder.</summary>
    public NamedLock Read(int slot)
    {
        ref var entry = ref At(slot);
        var named = new NamedLock(new string(NameOf(entry)), permits: 0);
        var holder = new Claim(entry.Owner, ownerId: 0, locks: 1, TimeSpan.Zero, value: null)
        {
            IsHeld = true,
            Since = entry.Since == long.MinValue ? null : new TimeSpan(entry.Since),
        };
        holder.Places[0] = new Place { Lock = named, Mode = LockMode.Exclusive, Token = entry.Token };
        named.AddHolder(holder);
        return named;
    }

    /// <summary>Frees a slot.</summary>
    public void Erase(int slot)
    {
        _live -= At(slot).NameLength;
        At(slot) = default;
        if (_names.Length > _live + _live / 3 + 2 * Spare)
            MoveNames();
    }

    private ref Entry At(int slot) => ref _entries[slot % Slots];

    private ReadOnlySpan<char> NameOf(in Entry entry) => _names.AsSpan(entry.NameAt, entry.NameLength);

    [MethodImpl(StateReader.Optimized)]
    private void MoveNames()
    {
        var names = new char[_live + _live / 8 + Spare];
        _end = 0;
        foreach (ref var entry in _entries.AsSpan())
        {
            if (entry.NameLength == 0)
                continue;
            NameOf(entry).CopyTo(names.AsSpan(_end));
            entry.NameAt = _end;
            _end += entry.NameLength;
        }

        _names = names;
    }
}
