using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>The blank values of a member that differ from what it has if the JSON lacks it.</summary>
[Flags]
internal enum Blanks
{
    None = 0,

    /// <summary>Null, an empty text or an empty collection.</summary>
    Empty = 1,

    /// <summary>Zero, false, or the default of another value type.</summary>
    Zero = 2,
}

/// <summary>
/// A release that lacks a member takes a blank value for unused, and may store the rest. That would turn an <c>int?</c> of 0 into null, and
/// false into a default of true. Only the writer knows the default, so it puts a tab before such a value. To all other readers that is
/// white space.
/// </summary>
internal static class UsedBlanks
{
    public const byte Mark = (byte)'\t';

    public static Blanks Of(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        if (!JsonLayout.IsRead(property, owner))
            return Blanks.None;
        var (type, name) = (property.PropertyType, (property.AttributeProvider as MemberInfo)?.Name ?? property.Name);
        var isNullableValue = Nullable.GetUnderlyingType(type) is not null || type == typeof(object);
        var usual = MemberUsage.DefaultOf(owner.Type, name, type);
        if (!MemberUsage.IsBlank(usual))
            return Blanks.Empty | Blanks.Zero;
        return !isNullableValue ? Blanks.None : MemberUsage.IsEmpty(usual) ? Blanks.Zero : Blanks.Empty;
    }

    /// <summary>Inserts the mark at each offset. The offsets rise.</summary>
    public static byte[] Insert(byte[] json, List<int> offsets)
    {
        var (marked, copied) = (new byte[json.Length + offsets.Count], 0);
        foreach (var (count, offset) in offsets.Index())
        {
            json.AsSpan(copied..offset).CopyTo(marked.AsSpan(copied + count));
            marked[offset + count] = Mark;
            copied = offset;
        }

        json.AsSpan(copied).CopyTo(marked.AsSpan(copied + offsets.Count));
        return marked;
    }
}
