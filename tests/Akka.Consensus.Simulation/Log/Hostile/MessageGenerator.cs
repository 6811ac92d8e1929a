using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// Generates messages of every kind that the cores know. Field values are boundary values of their types, or values that the group has just
/// used. It uses reflection over the records, so a new message or field is covered automatically.
/// </summary>
internal sealed class MessageGenerator(Prng random, Palette palette)
{
    private const int MaxDepth = 6;
    private const int MaxItems = 3;

    private static readonly Type[] Concrete = [.. typeof(IMessage).Assembly.GetTypes()
        .Where(t => t is { IsAbstract: false, IsInterface: false } && !t.ContainsGenericParameters)
        .Where(t => !t.IsAssignableTo(typeof(IMigratedEntry))) // it contains any command, also itself
            .Except([typeof(Job), typeof(Batch), typeof(SaveEnded)]) // they contain code, and never leave their role
        .OrderBy(t => t.FullName, StringComparer.Ordinal)];

    private static readonly Dictionary<Type, Type[]> Kinds = [];
    private static readonly Lock KindsLock = new();

    private Type[]? _commands;
    private bool _isOwn;

    // In percent: how often a field gets a boundary value, and how often an optional field is set.
    private int _extremeness;

    /// <summary>A random message of a kind: an interface or a base class.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="isOwn">Whether the message uses the sender's own name and sessions.</param>
    /// <param name="extremeness">The percentage of extreme values. If all are extreme, the first refused field hides the others.</param>
    public IMessage Draw(Type kind, bool isOwn, int extremeness)
    {
        (_isOwn, _extremeness) = (isOwn, extremeness);
        return (IMessage)Make(random.Pick(KindsOf(kind)), 0)!;
    }

    private object? Make(Type type, int depth)
    {
        if (_isOwn && type == typeof(Command))
            return Make(random.Pick(_commands ??= CommandsOfClients()), depth + 1);
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return random.Percent(30) ? null : Make(inner, depth);
        if (Simple(type) is { } simple)
            return simple;
        if (ItemOf(type) is { } item)
            return Items(type, item, depth);
        if ((type.IsAbstract || type.IsInterface) && KindsOf(type).Length == 0)
            throw new InvalidOperationException($"no value of {type} can be made: teach the generator");
        return type.IsAbstract || type.IsInterface ? Make(random.Pick(KindsOf(type)), depth + 1) : Whole(type, depth);
    }

    /// <summary>The kinds of command that clients may send, found by running the gateway's validation on each.</summary>
    private Type[] CommandsOfClients()
    {
        const int Tries = 50;
        return [.. KindsOf(typeof(Command)).Where(kind => Enumerable.Range(0, Tries).Any(_ =>
            new ClientCommands(palette.Self, [(Command)Make(kind, 1)!]) { Secret = palette.Secret(random, isOwn: true) }.IsSound))];
    }

    private object? Simple(Type type)
    {
        if (type == typeof(ClientId))
            return palette.Client(random, _isOwn);
        if (type == typeof(ClientSecret))
            return palette.Secret(random, _isOwn);
        if (type == typeof(SessionId))
            return new SessionId(palette.Session(random, _isOwn));
        if (type == typeof(long))
            return random.Percent(_extremeness) ? Palette.Edge(random) : palette.Number(random);
        if (type == typeof(int))
            return random.Percent(100 - _extremeness)
                ? (int)random.Below(3) : random.Pick([int.MinValue, -1, 0, 1, 64, 65, 1024, 1025, int.MaxValue]);
        if (type == typeof(ulong))
            return random.Pick([0UL, 1UL, ulong.MaxValue, random.Next()]);
        if (type == typeof(bool))
            return random.Percent(50);
        if (type == typeof(string))
            return random.Percent(_extremeness) ? palette.AnyText(random) : palette.ResourceName(random);
        if (type == typeof(TimeSpan))
            return random.Percent(100 - _extremeness)
                ? TimeSpan.FromSeconds(random.Below(4)) : random.Pick([TimeSpan.MinValue, TimeSpan.MaxValue, new TimeSpan(-1),
                new TimeSpan(1), TimeSpan.FromSeconds(1), TimeSpan.FromDays(1)]);
        if (type == typeof(Value))
            return new Value(new byte[random.Below(100)]);
        if (type == typeof(byte[]))
            return new byte[random.Below(100)];
        if (type == typeof(ReadOnlyMemory<byte>))
            return new ReadOnlyMemory<byte>(new byte[random.Below(100)]);
        return type.IsEnum ? EnumValue(type) : null;
    }

    /// <summary>A defined value of the enum, or an undefined one.</summary>
    private object EnumValue(Type type)
    {
        var known = Enum.GetValues(type);
        return random.Percent(100 - _extremeness / 2)
            ? known.GetValue((int)random.Below(known.Length))! : Enum.ToObject(type, (int)random.Pick([-1L, 1000, int.MaxValue]));
    }

    private object Items(Type type, Type item, int depth)
    {
        var count = depth >= MaxDepth ? 0 : random.Percent(2) ? (int)random.Pick([64L, 65, 1025]) : (int)random.Between(0, MaxItems);
        var items = Array.CreateInstance(item, count);
        for (var i = 0; i < count; i++)
            items.SetValue(i > MaxItems && item.IsClass && item != typeof(string) ? items.GetValue(0) : Make(item, depth + 1), i);
        if (!type.IsGenericType || type.GetGenericTypeDefinition() != typeof(ImmutableArray<>))
            return items;
        return typeof(ImmutableArray).GetMethods()
            .Single(m => m is { Name: nameof(ImmutableArray.Create) } && m.GetParameters() is [{ ParameterType.IsArray: true }])
            .MakeGenericMethod(item).Invoke(null, [items])!;
    }

    private object Whole(Type type, int depth)
    {
        var shape = RecordShape.Of(type);
        var made = shape.New([.. shape.Parameters.Select(p => Make(p, depth))]);
        foreach (var property in shape.Properties)
        {
            if (property.Type == typeof(ClientSecret) || random.Percent(15 + _extremeness / 2))
                property.Property!.SetValue(made, Make(property, depth));
        }

        return made;
    }

    private object? Make(RecordField field, int depth) =>
        field.MayBeNull && random.Percent(30) ? null : Make(field.Type, depth + 1);

    private static Type? ItemOf(Type type)
    {
        if (type.IsArray)
            return type.GetElementType();
        if (!type.IsGenericType)
            return null;
        var general = type.GetGenericTypeDefinition();
        return general == typeof(IReadOnlyList<>) || general == typeof(IReadOnlyCollection<>) || general == typeof(IEnumerable<>)
            || general == typeof(ImmutableArray<>)
            ? type.GetGenericArguments()[0]
            : null;
    }

    private static Type[] KindsOf(Type kind)
    {
        lock (KindsLock)
        {
            if (!Kinds.TryGetValue(kind, out var found))
                Kinds.Add(kind, found = [.. Concrete.Where(kind.IsAssignableFrom)]);
            return found;
        }
    }
}
