using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// Measures the bytes of an object and of everything that it references, each counted once: object headers, fields, strings and arrays. It
/// inspects the objects themselves and ignores their own accounting.
/// </summary>
internal static class ObjectSize
{
    private const int Reference = 8;
    private const int Header = 16;

    private static readonly ConcurrentDictionary<Type, (int Size, FieldInfo[] References)> Layouts = new();

    /// <param name="root">The object.</param>
    /// <param name="without">Objects that do not count, nor what only they refer to.</param>
    public static long Of(object root, params IEnumerable<object> without)
    {
        var seen = new HashSet<object>(without, ReferenceEqualityComparer.Instance);
        var waiting = new Stack<object>([root]);
        var bytes = 0L;
        while (waiting.TryPop(out var next))
        {
            if (next is Type or Delegate or MemberInfo || !seen.Add(next))
                continue;
            bytes += Add(next, waiting);
        }

        return bytes;
    }

    private static long Add(object next, Stack<object> waiting)
    {
        switch (next)
        {
            case string text:
                return Header + 6 + 2 * text.Length;
            case Array array:
                var item = next.GetType().GetElementType()!;
                if (item.IsPrimitive || item.IsEnum)
                    return Header + (long)array.LongLength * SizeOf(item);
                foreach (var element in array)
                    AddValue(element, item, waiting);
                return Header + (long)array.LongLength * SizeOf(item);
            default:
                AddFields(next, next.GetType(), waiting);
                return Header + Layout(next.GetType()).Size;
        }
    }

    private static void AddFields(object next, Type type, Stack<object> waiting)
    {
        foreach (var field in Layout(type).References)
            AddValue(field.GetValue(next), field.FieldType, waiting);
    }

    private static void AddValue(object? value, Type type, Stack<object> waiting)
    {
        if (value is null)
            return;
        if (type.IsValueType)
            AddFields(value, type, waiting);
        else
            waiting.Push(value);
    }

    private static int SizeOf(Type type)
    {
        if (!type.IsValueType)
            return Reference;
        if (type == typeof(bool) || type == typeof(byte))
            return 1;
        if (type == typeof(char) || type == typeof(short))
            return 2;
        if (type.IsEnum || type == typeof(int) || type == typeof(uint) || type == typeof(float))
            return 4;
        return type.IsPrimitive ? 8 : Math.Max(1, Layout(type).Size);
    }

    /// <summary>The size of the fields in bytes, and the fields that contain references.</summary>
    private static (int Size, FieldInfo[] References) Layout(Type type) => Layouts.GetOrAdd(type, static t =>
    {
        var fields = new List<FieldInfo>();
        for (var at = t; at is not null; at = at.BaseType)
            fields.AddRange(at.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));
        var size = fields.Sum(f => f.FieldType == t ? Reference : SizeOf(f.FieldType));
        return (size + 7 & ~7, [.. fields.Where(f => HasReferences(f.FieldType))]);
    });

    private static bool HasReferences(Type type) => !type.IsPrimitive && !type.IsEnum && !type.IsPointer
        && (!type.IsValueType
        || (bool)typeof(RuntimeHelpers).GetMethod(nameof(RuntimeHelpers.IsReferenceOrContainsReferences))!.MakeGenericMethod(type)
            .Invoke(null, null)!);
}
