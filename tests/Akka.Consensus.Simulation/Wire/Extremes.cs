using System.Collections;
using System.Collections.Concurrent;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Simulation.Wire;

/// <summary>A message with one field, or all fields of a kind, at an extreme.</summary>
/// <param name="What">A description of the field and its value.</param>
/// <param name="Message">The message.</param>
internal sealed record Extreme(string What, IMessage Message);

/// <summary>
/// Generates messages with extreme values from the descriptors. Each field in turn, and then all at once, gets the minimum and maximum of
/// its type, and the values at and just beyond its limit.
/// </summary>
internal static class Extremes
{
    private const int MostBytes = 1 << 20;

    private static readonly ConcurrentDictionary<FieldDescriptor, List<object?>> Values = [];

    /// <summary>All extremes of a message.</summary>
    public static IEnumerable<Extreme> Of(IMessage sample) => EachField(sample, long.MaxValue).Concat(AllFields(sample));

    /// <summary>The extremes of at most this size. It is much faster than a filter, because it does not fill the longest lists.</summary>
    public static IEnumerable<Extreme> UpTo(int bytes, IMessage sample) =>
        EachField(sample, bytes).Concat(AllFields(sample)).Where(extreme => extreme.Message.CalculateSize() <= bytes);

    private static IEnumerable<Extreme> EachField(IMessage sample, long maxListBytes)
    {
        foreach (var (path, field) in FieldsOf(sample, []))
        {
            foreach (var value in ValuesOf(field))
            {
                if (value is Count count && count.Items * MinItemBytes(At(sample, path), field) > maxListBytes)
                    continue;
                var copy = Samples.Copy(sample);
                Apply(copy, path, field, value);
                yield return new Extreme($"{sample.Descriptor.Name}: {string.Concat(path.Select(p => p.Name + "."))}{field.Name} = "
                    + $"{Show(value)}", copy);
            }
        }
    }

    /// <summary>Sets all fields to their n-th extreme at once, because some failures need two extreme fields.</summary>
    private static IEnumerable<Extreme> AllFields(IMessage sample)
    {
        var fields = FieldsOf(sample, [])
            .Where(f => f.Field.FieldType != FieldType.Message && !Samples.HasTransaction(f.Field))
            .Where(f => f.Path.Append(f.Field).All(p => p.Name is not "from_role")).ToList();
        var most = fields.Count == 0 ? 0 : fields.Max(f => ValuesOf(f.Field).Count);
        for (var i = 0; i < most; i++)
        {
            var copy = Samples.Copy(sample);
            foreach (var (path, field) in fields)
            {
                var values = ValuesOf(field);
                Apply(copy, path, field, values[Math.Min(i, values.Count - 1)]);
            }

            yield return new Extreme($"{sample.Descriptor.Name}: every field at its extreme {i}", copy);
        }
    }

    private static IEnumerable<(FieldDescriptor[] Path, FieldDescriptor Field)> FieldsOf(IMessage message, FieldDescriptor[] path)
    {
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            if (field.RealContainingOneof is { } oneof && oneof.Accessor.GetCaseFieldDescriptor(message) != field)
                continue;
            yield return (path, field);
            if (PartOf(message, field) is not { } part)
                continue;
            foreach (var inner in FieldsOf(part, [.. path, field]))
                yield return inner;
        }
    }

    private static IMessage At(IMessage message, FieldDescriptor[] path) => path.Aggregate(message, (at, field) => PartOf(at, field)!);

    private static IMessage? PartOf(IMessage message, FieldDescriptor field) =>
        (field.IsRepeated ? ((IList)field.Accessor.GetValue(message)).Cast<object>().FirstOrDefault() : field.Accessor.GetValue(message))
        switch
        {
            ByteString bytes when Samples.HasTransaction(field) => Proto.Transaction.Parser.ParseFrom(bytes),
            IMessage part => part,
            _ => null,
        };

    // A message in a list also has a tag and a length.
    private static long MinItemBytes(IMessage message, FieldDescriptor list) => PartOf(message, list)?.CalculateSize() + 2 ?? 1;

    private static void Apply(IMessage root, FieldDescriptor[] path, FieldDescriptor field, object? value)
    {
        var part = At(root, path);
        Apply(part, field, value);
        if (part is Proto.Transaction && path is [.. var above, var holder])
            Apply(At(root, above), holder, part.ToByteString());
    }

    private static void Apply(IMessage message, FieldDescriptor field, object? value)
    {
        if (!field.IsRepeated)
        {
            if (value is null)
                field.Accessor.Clear(message);
            else
                field.Accessor.SetValue(message, value);
            return;
        }

        var items = (IList)field.Accessor.GetValue(message);
        if (value is Count count)
            Fill(items, field, count.Items);
        else if (items.Count > 0 && value is not null)
            items[0] = value;
    }

    private static void Fill(IList items, FieldDescriptor field, int count)
    {
        var first = items.Count > 0 ? items[0]! : Samples.Of(field.ContainingType).Select(s => ((IList)field.Accessor.GetValue(s))[0]!)
            .First();
        items.Clear();
        for (var i = 0; i < count; i++)
            items.Add(first);
    }

    private sealed record Count(int Items)
    {
        public override string ToString() => $"{Items} items";
    }

    private static List<object?> ValuesOf(FieldDescriptor field) => Values.GetOrAdd(field, f => [.. CreateValues(f)]);

    private static IEnumerable<object?> CreateValues(FieldDescriptor field)
    {
        var limit = FieldLimits.Of(field);
        if (field.IsRepeated)
        {
            foreach (var count in new[] { 0, 2, limit.MaxItems, limit.MaxItems + 1 })
                yield return new Count(count);
        }

        switch (field.FieldType)
        {
            case FieldType.Int64 or FieldType.SInt64:
                foreach (var number in new[] { long.MinValue, -1, 0, 1, limit.Min, limit.Max, int.MaxValue, int.MaxValue + 1L,
                    long.MaxValue }.Distinct())
                    yield return number;
                break;
            case FieldType.Int32:
                foreach (var number in new[] { int.MinValue, -1, 0, 1, 2, (int)limit.Min, (int)Math.Min(limit.Max,
                    int.MaxValue), int.MaxValue }.Distinct())
                    yield return number;
                break;
            case FieldType.Fixed64:
                foreach (var number in new[] { ulong.MinValue, 1UL, ulong.MaxValue, (ulong)long.MaxValue, 1UL << 63 })
                    yield return number;
                break;
            case FieldType.Bool:
                yield return false;
                yield return true;
                break;
            case FieldType.Enum:
                foreach (var number in new[] { -1, 0, int.MaxValue })
                    yield return Enum.ToObject(field.EnumType.ClrType, number);
                break;
            case FieldType.String:
                foreach (var text in new[] { "", "\0", "\u202e\r\n\u001b[2J", new string('x', limit.MaxLength),
                    new string('語', limit.MaxLength), new string('x', limit.MaxLength + 1) })
                    yield return text;
                break;
            case FieldType.Bytes:
                foreach (var length in new[] { 0, Math.Min(limit.MaxLength, MostBytes), Math.Min(limit.MaxLength, MostBytes) + 1 })
                    yield return ByteString.CopyFrom(new byte[length]);
                break;
            case FieldType.Message when !field.IsRepeated && field.RealContainingOneof is null:
                yield return null;
                break;
        }
    }

    private static string Show(object? value) => value switch
    {
        null => "nothing",
        string text => $"a text of {text.Length} characters",
        ByteString bytes => $"{bytes.Length} bytes",
        _ => $"{value}",
    };
}
