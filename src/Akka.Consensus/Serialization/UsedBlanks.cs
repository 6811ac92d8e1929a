using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>Kinds of values that a member usually has while nobody uses it.</summary>
[Flags]
internal enum Blanks
{
    None = 0,

    Null = 1,

    /// <summary>An empty text, collection or object.</summary>
    Empty = 2,

    /// <summary>Zero, false, or the default of another value type.</summary>
    Zero = 4,

    All = Null | Empty | Zero,
}

/// <summary>
/// A release that lacks a member takes a blank value for unused, and may store the rest. That would turn an <c>int?</c> of 0 into null, and
/// false into a default of true. Only the writer knows the default, so it puts two spaces before such a value. Indented JSON has one.
/// </summary>
internal static class UsedBlanks
{
    public static ReadOnlySpan<byte> Mark => "  "u8;

    /// <summary>The blank values of a member that may differ from what it gets if the JSON lacks it.</summary>
    public static Blanks Of(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        if (property.Get is not { } get || !JsonLayout.IsRead(property, owner))
            return Blanks.None;
        if (property.AssociatedParameter is { IsMemberInitializer: false } parameter)
            return OtherThan(parameter.HasDefaultValue ? parameter.DefaultValue : null, property);

        // An initializer may depend on the constructor's arguments, or follow one that rejects them.
        List<Blanks> found = [.. Examples(owner).Select(example => OtherThan(ApplicationCode.TryGet(() => get(example)), property))];
        return found.Count == 0 ? Blanks.All : found.Aggregate((one, other) => one | other);
    }

    /// <summary>Inserts the mark at each offset. The offsets rise.</summary>
    public static byte[] Insert(ReadOnlySpan<byte> json, List<int> offsets)
    {
        var (marked, copied) = (new List<byte>(json.Length + (offsets.Count * Mark.Length)), 0);
        foreach (var offset in offsets)
        {
            marked.AddRange(json[copied..offset]);
            marked.AddRange(Mark);
            copied = offset;
        }

        marked.AddRange(json[copied..]);
        return [.. marked];
    }

    // A member that must not be null has only one blank value that means anything.
    private static Blanks OtherThan(object? usual, JsonPropertyInfo property) =>
        !MemberUsage.IsBlank(usual) ? Blanks.All
        : !property.IsGetNullable ? Blanks.None
        : Blanks.All & ~(usual is null ? Blanks.Null : MemberUsage.IsEmpty(usual) ? Blanks.Empty : Blanks.Zero);

    private static IEnumerable<object> Examples(JsonTypeInfo owner)
    {
        // A finalizer that fails on a half-built instance would end the process.
        if (ObjectShape.Of(owner.Type).HasFinalizer)
            return [];
        Func<object?>[] ways = owner.CreateObject is { } create ? [create] : [() => Construct(0), () => Construct(1)];
        return ways.Select(ApplicationCode.TryGet).OfType<object>();

        object? Construct(int number) => owner.ConstructorAttributeProvider is ConstructorInfo constructor
            ? constructor.Invoke([.. constructor.GetParameters().Select(parameter => ArgumentOf(parameter.ParameterType, number))])
            : null;
    }

    private static object? ArgumentOf(Type type, int number) => type.IsPrimitive || type == typeof(decimal) || type == typeof(string)
        ? Convert.ChangeType(number, type, CultureInfo.InvariantCulture)
        : null;
}
