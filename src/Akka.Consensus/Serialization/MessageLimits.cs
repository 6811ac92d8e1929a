using System.Reflection;
using System.Runtime.Serialization;
using Akka.Consensus.Serialization.Proto;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Google.Protobuf.Reflection;

namespace Akka.Consensus.Serialization;

/// <summary>
/// Enforces the limits that the <c>.proto</c> files define for each field; see <c>limits.proto</c>. A field without explicit limits has the
/// default limits of its type, so new fields are never unbounded. Thread-safe.
/// </summary>
/// <typeparam name="T">The message type.</typeparam>
internal static class MessageLimits<T>
    where T : class, Google.Protobuf.IMessage<T>, new()
{
    private static readonly Action<T>[] Checks = FieldLimits.ChecksOf<T>(new T().Descriptor);

    /// <summary>Checks all fields, including those of nested messages.</summary>
    /// <exception cref="SerializationException">A field exceeds its limit, or a required part is missing.</exception>
    public static void Require(T message)
    {
        foreach (var check in Checks)
            check(message);
    }
}

/// <summary>
/// Creates the check of one field. It reads the generated property through a delegate, without boxing, because thousands of messages are
/// checked each second.
/// </summary>
internal static class FieldLimits
{
    private const long UsualNumber = 1L << 60;
    private const int UsualSmallNumber = 1 << 30;
    private const int UsualText = 512;
    private const int UsualBytes = 65_536;
    private const int UsualItems = 64;

    /// <summary>The limits of a field: the explicit ones, and otherwise the defaults of its type.</summary>
    public static Limit Of(FieldDescriptor field)
    {
        var limit = field.GetOptions()?.GetExtension(LimitsExtensions.Limit)?.Clone() ?? new Limit();
        if (!limit.HasMin)
            limit.Min = 0;
        if (!limit.HasMax)
            limit.Max = field.FieldType == FieldType.Int32 ? UsualSmallNumber : UsualNumber;
        if (!limit.HasMaxLength)
            limit.MaxLength = field.FieldType == FieldType.Bytes ? UsualBytes : UsualText;
        if (!limit.HasMaxItems)
            limit.MaxItems = UsualItems;
        return limit;
    }

    /// <summary>The checks of a message type.</summary>
    public static Action<T>[] ChecksOf<T>(MessageDescriptor type)
        where T : class =>
    [
        .. type.Fields.InDeclarationOrder().Where(f => f.RealContainingOneof is null).Select(CheckOf<T>).OfType<Action<T>>(),
        .. type.Oneofs.Where(o => !o.IsSynthetic).Select(CheckOfChoice<T>),
    ];

    /// <summary>Checks only the field that is set. Its check is created when it is first needed: most processes see few kinds.</summary>
    private static Action<T> CheckOfChoice<T>(OneofDescriptor choice)
        where T : class
    {
        var name = string.Concat(choice.Name.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
        var number = typeof(T).GetProperty($"{name}Case")!.GetMethod!.CreateDelegate<Func<T, int>>();
        var checks = new Action<T>?[choice.Fields.Max(f => f.FieldNumber) + 1];
        return message =>
        {
            if (number(message) is > 0 and var set)
                (checks[set] ??= CheckOf<T>(choice.ContainingType.FindFieldByNumber(set)) ?? (_ => { }))(message);
        };
    }

    /// <summary>The check of a field; null if any value is valid.</summary>
    private static Action<T>? CheckOf<T>(FieldDescriptor field)
        where T : class
    {
        var property = PropertyOf(typeof(T), field);
        var limit = Of(field);
        if (field.IsRepeated)
            return (Action<T>?)Make(nameof(CheckOfItems), [typeof(T), property.PropertyType.GetGenericArguments()[0]], property, field,
                limit);
        return field.FieldType switch
        {
            FieldType.Int64 => CheckOf<T, long>(property, v => RequireNumber(field, limit, v)),
            FieldType.Int32 => CheckOf<T, int>(property, v => RequireNumber(field, limit, v)),
            FieldType.String => CheckOf<T, string>(property, v => RequireLength(field, limit, v.Length)),
            FieldType.Bytes => CheckOf<T, ByteString>(property, v => RequireLength(field, limit, v.Length)),
            FieldType.Message => (Action<T>?)Make(nameof(CheckOfPart), [typeof(T), property.PropertyType], property, field, limit),
            FieldType.Fixed64 or FieldType.Bool => null,
            _ => throw new NotSupportedException($"{field.FullName} is a {field.FieldType}, of which no limit is known: add one"),
        };
    }

    private static Action<T> CheckOf<T, TValue>(PropertyInfo property, Action<TValue> require)
    {
        var get = property.GetMethod!.CreateDelegate<Func<T, TValue>>();
        return message => require(get(message));
    }

    private static Action<T> CheckOfPart<T, TPart>(PropertyInfo property, FieldDescriptor field, Limit limit)
        where T : class
        where TPart : class, Google.Protobuf.IMessage<TPart>, new()
    {
        var get = property.GetMethod!.CreateDelegate<Func<T, TPart?>>();
        var isNeeded = !limit.IsOptional && field.RealContainingOneof is null;
        return message =>
        {
            if (get(message) is { } part)
                MessageLimits<TPart>.Require(part);
            else if (isNeeded)
                throw new SerializationException($"{field.FullName} is missing. The message is incomplete and is refused.");
        };
    }

    private static Action<T> CheckOfItems<T, TItem>(PropertyInfo property, FieldDescriptor field, Limit limit)
        where T : class
    {
        var get = property.GetMethod!.CreateDelegate<Func<T, RepeatedField<TItem>>>();
        var check = CheckOfItem<TItem>(field, limit);
        return message =>
        {
            var items = get(message);
            if (items.Count < limit.MinItems || items.Count > limit.MaxItems)
                throw Refusal(field, $"{items.Count} items", limit.MinItems, limit.MaxItems);
            for (var i = 0; i < items.Count; i++)
                check(items[i]);
        };
    }

    private static Action<TItem> CheckOfItem<TItem>(FieldDescriptor field, Limit limit) => field.FieldType switch
    {
        FieldType.Int64 => (Action<TItem>)(object)(Action<long>)(v => RequireNumber(field, limit, v)),
        FieldType.String => (Action<TItem>)(object)(Action<string>)(v => RequireLength(field, limit, v.Length)),
        FieldType.Bytes => (Action<TItem>)(object)(Action<ByteString>)(v => RequireLength(field, limit, v.Length)),
        FieldType.Message => (Action<TItem>)Make(nameof(CheckOfMessage), [typeof(TItem)])!,
        _ => throw new NotSupportedException($"{field.FullName} is a list of {field.FieldType}, of which no limit is known: add one"),
    };

    private static Action<TItem> CheckOfMessage<TItem>()
        where TItem : class, Google.Protobuf.IMessage<TItem>, new() => MessageLimits<TItem>.Require;

    private static object? Make(string method, Type[] types, params object[] arguments) =>
        typeof(FieldLimits).GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(types)
            .Invoke(null, arguments);

    private static PropertyInfo PropertyOf(Type type, FieldDescriptor field)
    {
        // The generator appends an underscore if the property would have the same name as its class.
        var name = char.ToUpperInvariant(field.JsonName[0]) + field.JsonName[1..];
        return type.GetProperty(name == type.Name ? name + "_" : name)!;
    }

    private static void RequireNumber(FieldDescriptor field, Limit limit, long value)
    {
        if (value < limit.Min || value > limit.Max)
            throw Refusal(field, $"{value}", limit.Min, limit.Max);
    }

    private static void RequireLength(FieldDescriptor field, Limit limit, int length)
    {
        if (length > limit.MaxLength)
            throw Refusal(field, $"a length of {length}", 0, limit.MaxLength);
    }

    private static SerializationException Refusal(FieldDescriptor field, string value, long min, long max) =>
        new($"{field.FullName} has {value}, but must have {min} to {max}. The message is refused.");
}
