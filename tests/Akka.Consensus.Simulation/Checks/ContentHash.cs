using System.Buffers.Binary;
using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;
using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>
/// Hashes the whole content of an object by reflection, independently of the product's fingerprints and equality. A field that is added to
/// a message is included automatically.
/// </summary>
internal static class ContentHash
{
    private const ulong Prime = 0x9E3779B97F4A7C15;

    private static readonly ConcurrentDictionary<Type, (ulong Name, FieldInfo[] Fields)> Known = [];

    public static ulong Of(object? content) => content switch
    {
        null => 1,
        string text => OfBytes(2, MemoryMarshal.AsBytes(text.AsSpan())),
        bool flag => Mix(3, flag ? 1UL : 0),
        int number => Mix(4, (ulong)(long)number),
        long number => Mix(4, (ulong)number),
        ulong number => Mix(4, number),
        TimeSpan time => Mix(5, (ulong)time.Ticks),
        ReadOnlyMemory<byte> bytes => OfBytes(9, bytes.Span),
        byte[] bytes => OfBytes(9, bytes),
        LogIndex index => Mix(8, (ulong)index.Value),
        Enum member => Mix(6, (ulong)Convert.ToInt64(member, null)),
        IEnumerable items => items.Cast<object?>().Aggregate(7UL, (hash, item) => Mix(hash, Of(item))),
        _ => OfFields(content),
    };

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null
        ? []
        : type.GetFields(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .OrderBy(f => f.Name, StringComparer.Ordinal).Concat(FieldsOf(type.BaseType));

    private static ulong OfFields(object content)
    {
        var (hash, fields) = Known.GetOrAdd(content.GetType(), static type => (Of(type.Name), [.. FieldsOf(type)]));
        foreach (var field in fields)
            hash = Mix(hash, Of(field.GetValue(content)));
        return hash;
    }

    private static ulong OfBytes(ulong kind, ReadOnlySpan<byte> bytes)
    {
        var hash = Mix(kind, (ulong)bytes.Length);
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            hash = Mix(hash, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var rest in bytes)
            hash = Mix(hash, rest);
        return hash;
    }

    private static ulong Mix(ulong hash, ulong number)
    {
        var mixed = (hash ^ number) * Prime;
        return ulong.RotateLeft(mixed, 29) ^ (mixed >> 32);
    }
}
