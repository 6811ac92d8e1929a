using System.Reflection;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>
/// Generates values for every type in a command, by reflection: extreme and small numbers, strings of all lengths, and undefined enum
/// values. A new field is covered without a change here.
/// </summary>
internal sealed class ExtremeValues(Random random)
{
    private static readonly NullabilityInfoContext Nullability = new();

    private static readonly Dictionary<Type, Type[]> Kinds = new Type[] { typeof(Command), typeof(Request) }
        .ToDictionary(t => t, t => t.Assembly.GetTypes().Where(s => s.IsSubclassOf(t)
        && !s.IsAbstract && !s.IsAssignableTo(typeof(IMigratedEntry))).OrderBy(s => s.Name, StringComparer.Ordinal).ToArray());

    /// <summary>A command of any kind.</summary>
    public Command Command() => (Command)Any(typeof(Command), mayBeNull: false)!;

    /// <summary>A command of one kind.</summary>
    public Command Command(Type kind) => (Command)Any(kind, mayBeNull: false)!;

    /// <summary>All command types.</summary>
    public static IReadOnlyList<Type> Commands => Kinds[typeof(Command)];

    private object? Any(Type type, bool mayBeNull)
    {
        if (mayBeNull && random.Next(3) == 0)
            return null;
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (Kinds.TryGetValue(type, out var kinds))
            return Any(kinds[random.Next(kinds.Length)], mayBeNull: false);
        if (type == typeof(long))
            return Pick([long.MinValue, -1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 1023, 1024, 1025, int.MaxValue, 1L << 48, long.MaxValue - 1024,
                long.MaxValue]);
        if (type == typeof(ulong))
            return Pick([0UL, 0UL, 1UL, ulong.MaxValue]);
        if (type == typeof(int))
            return Pick([int.MinValue, -1, 0, 1, 2, 3, 1_500_000_000, int.MaxValue - 1, int.MaxValue]);
        if (type == typeof(bool))
            return random.Next(2) == 0;
        if (type == typeof(string))
            return Pick(["", "x", "x", "y", "y", "\0", "a\nb", new string('x', 512), new string('é', 257), new string('日', 1024),
                new string('x', 3000)]);
        if (type == typeof(TimeSpan))
            return Pick([TimeSpan.MinValue, TimeSpan.FromTicks(-1), TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromTicks(1),
                TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), TimeSpan.MaxValue]);
        if (type == typeof(Value))
            return new Value(new byte[Pick([0, 1, StateMachineLimits.MaxBytes, StateMachineLimits.MaxBytes + 1])]);
        if (type == typeof(Core.Members.Membership))
            return Core.Members.Membership.Founded([new NodeId("a")]); // only leaders create one, from the previous one
        if (type.IsEnum)
            return Enum.ToObject(type, Pick([int.MinValue, -1, 0, 0, 1, 2, 3, 4, int.MaxValue]));
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
            return Items(type.GetGenericArguments()[0]);
        return Record(type);
    }

    private Array Items(Type of)
    {
        var items = Array.CreateInstance(of, Pick([0, 0, 0, 1, 2, 63, 64, 70]));
        for (var i = 0; i < items.Length; i++)
            items.SetValue(Any(of, mayBeNull: false), i);
        return items;
    }

    /// <summary>Creates a record with its longest constructor, then sets a random half of its other settable properties.</summary>
    private object Record(Type type)
    {
        var constructor = type.GetConstructors().MaxBy(c => c.GetParameters().Length)!;
        var made = constructor.Invoke([.. constructor.GetParameters().Select(p => Any(p.ParameterType,
            Nullability.Create(p).WriteState == NullabilityState.Nullable))]);
        foreach (var property in type.GetProperties().Where(p => p.SetMethod is not null && random.Next(2) == 0))
        {
            if (constructor.GetParameters().All(p => p.Name != property.Name))
                property.SetValue(made, Any(property.PropertyType, Nullability.Create(property).WriteState == NullabilityState.Nullable));
        }

        return made;
    }

    private T Pick<T>(IReadOnlyList<T> values) => values[random.Next(values.Count)];
}
