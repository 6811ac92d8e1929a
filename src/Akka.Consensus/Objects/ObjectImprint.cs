using System.Collections;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Akka.Consensus.Objects;

/// <summary>Notes what each mutable object of a graph directly contains, to find a later change in place.</summary>
internal sealed class ObjectImprint
{
    private readonly List<(object Owner, int End)> _owners = [];
    private readonly List<object?> _parts = [];

    /// <param name="root">The graph.</param>
    /// <param name="ignoresUnusedLazies">For an original, whose lazy values the factories of its copy may create.</param>
    public ObjectImprint(object root, bool ignoresUnusedLazies)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance) { root };
        var pending = new Stack<object>([root]);
        Func<object?, bool> note = part =>
        {
            _parts.Add(part);
            if (!IsValue(part) && !ObjectCopy.IsImmutable(part) && seen.Add(part!))
                pending.Push(part!);
            return true;
        };
        while (pending.TryPop(out var owner))
        {
            var (shape, start) = (ObjectShape.Of(owner.GetType()), _parts.Count);
            if (shape.IsHandle)
                Unchecked = owner.GetType();
            VisitParts(owner, note);
            Size += shape.IsCollection ? Math.Max(1, (owner as ICollection)?.Count ?? _parts.Count - start) : 1;
            if (!(ignoresUnusedLazies && shape.IsLazy && _parts.Count == start))
                _owners.Add((owner, _parts.Count));
        }
    }

    /// <summary>The number of mutable objects and of their elements.</summary>
    public long Size { get; }

    /// <summary>The type of a part whose changes cannot be seen; null if there is none.</summary>
    public Type? Unchecked { get; }

    /// <returns>The type of an object that has changed; null if none has.</returns>
    public Type? FindChange()
    {
        var next = 0;
        Func<object?, bool> matches = part => next < _parts.Count && AreSame(part, _parts[next++]);
        foreach (var (owner, end) in _owners)
        {
            if (!VisitParts(owner, matches) || next != end)
                return owner.GetType();
        }

        return null;
    }

    private static bool AreSame(object? part, object? noted) => ReferenceEquals(part, noted) || (IsValue(part) && Equals(part, noted));

    private static bool IsValue(object? part) => part is null or string or decimal or Guid or Enum or Pointer || part.GetType().IsPrimitive;

    // A struct has no identity, and its Equals may compare only an id.
    private static bool Visit(object? part, Func<object?, bool> visit) =>
        part is ValueType && !IsValue(part) ? visit(part.GetType()) && VisitParts(part, visit) : visit(part);

    /// <returns>False as soon as a visit returns false.</returns>
    private static bool VisitParts(object owner, Func<object?, bool> visit)
    {
        var shape = ObjectShape.Of(owner.GetType());
        if (shape.IsOpaque)
            return true;
        if (shape.IsLazy)
            return ObjectCopy.MutableValueOfLazy(owner) is not { } value || Visit(value, visit);
        if (shape is { IsShownByText: true, IsCollection: false, IsShared: false })
            return visit(owner.ToString());
        var hasItems = shape is { IsCollection: true, IsQuery: false };
        foreach (var field in hasItems ? shape.ContentFields : shape.Fields)
        {
            if (!Visit(field.GetValue(owner), visit))
                return false;
        }

        return !hasItems || VisitItems((IEnumerable)owner, visit);
    }

    private static bool VisitItems(IEnumerable items, Func<object?, bool> visit)
    {
        if (items is IDictionary map)
            return VisitItems(map.Keys, visit) && VisitItems(map.Values, visit);
        if (items is Array array && array.GetType().GetElementType()!.IsPrimitive)
        {
            var bytes = MemoryMarshal.CreateReadOnlySpan(ref MemoryMarshal.GetArrayDataReference(array), Buffer.ByteLength(array));
            return visit(Convert.ToHexString(SHA256.HashData(bytes)));
        }

        foreach (var item in items)
        {
            if (!Visit(item, visit))
                return false;
        }

        return true;
    }
}
