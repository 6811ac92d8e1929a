using System.Collections;
using System.Runtime.CompilerServices;

namespace Akka.Consensus.Core.Support;

/// <summary>
/// Bytes in pieces that are never modified. A large value is in the log, a state, its saved form and two snapshots at the same time. As a
/// piece of ropes, it is in memory only once. Immutable.
/// </summary>
[CollectionBuilder(typeof(Rope), nameof(CopyOf))]
internal sealed class Rope : IEnumerable<byte>
{
    private readonly ReadOnlyMemory<byte>[] _pieces;
    private readonly int[] _starts;

    public Rope(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        _pieces = [.. pieces.Where(piece => !piece.IsEmpty)];
        _starts = new int[_pieces.Length];
        for (var i = 0; i < _pieces.Length; i++)
            (_starts[i], Length) = (Length, Length + _pieces[i].Length);
    }

    private Rope(ReadOnlyMemory<byte> bytes) => (_pieces, _starts, Length) = ([bytes], [0], bytes.Length);

    public int Length { get; }

    public IReadOnlyList<ReadOnlyMemory<byte>> Pieces => _pieces;

    /// <summary>The first piece: see <see cref="StateWriter.EndHead"/>.</summary>
    public ReadOnlyMemory<byte> Head => _pieces is [var first, ..] ? first : default;

    public static implicit operator Rope(byte[] bytes) => new(bytes.AsMemory());

    public static implicit operator Rope(ReadOnlyMemory<byte> bytes) => new(bytes);

    public static Rope CopyOf(ReadOnlySpan<byte> bytes) => bytes.ToArray();

    /// <summary>All bytes in one piece. They are copied if there are several.</summary>
    public ReadOnlyMemory<byte> Join() => _pieces.Length == 1 ? Head : ToArray();

    public byte[] ToArray() => Copy(0, Length);

    public byte[] Copy(int start, int length)
    {
        var copy = new byte[length];
        CopyTo(start, copy);
        return copy;
    }

    /// <summary>Fills the target with the bytes from a position on.</summary>
    public void CopyTo(int start, Span<byte> target)
    {
        var found = Array.BinarySearch(_starts, start);
        for (var i = found >= 0 ? found : ~found - 1; !target.IsEmpty; i++)
        {
            var piece = _pieces[i].Span[Math.Max(0, start - _starts[i])..];
            var length = Math.Min(piece.Length, target.Length);
            piece[..length].CopyTo(target);
            target = target[length..];
        }
    }

    public IEnumerator<byte> GetEnumerator() => _pieces.SelectMany(piece => piece.ToArray()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
