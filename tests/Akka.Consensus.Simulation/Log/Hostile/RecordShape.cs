using System.Collections.Concurrent;
using System.Reflection;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>One field of a record.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Type">Its type.</param>
/// <param name="MayBeNull">Whether it may be null.</param>
/// <param name="Property">The property that sets it; null for a constructor parameter.</param>
internal readonly record struct RecordField(string Name, Type Type, bool MayBeNull, PropertyInfo? Property);

/// <summary>
/// How to create an object of a type: call its largest constructor, then set its other properties. Cached per type; thread-safe.
/// </summary>
internal sealed class RecordShape
{
    private static readonly ConcurrentDictionary<Type, RecordShape> Known = new();

    private readonly Type _type;
    private readonly ConstructorInvoker? _constructor;

    private RecordShape(Type type)
    {
        var nullability = new NullabilityInfoContext();
        _type = type;
        var constructor = type.GetConstructors().Where(c => !c.GetParameters().Any(p => p.ParameterType == type))
            .MaxBy(c => c.GetParameters().Length);
        _constructor = constructor is null ? null : ConstructorInvoker.Create(constructor);
        Parameters = [.. (constructor?.GetParameters() ?? []).Select(p =>
            new RecordField(p.Name!, p.ParameterType, nullability.Create(p).ReadState == NullabilityState.Nullable, null))];
        Properties = [.. type.GetProperties().Where(p => p.SetMethod is { IsPublic: true } && !Parameters.Any(i => i.Name == p.Name))
            .OrderBy(p => p.Name, StringComparer.Ordinal)
            .Select(p => new RecordField(p.Name, p.PropertyType, nullability.Create(p).ReadState == NullabilityState.Nullable, p))];
    }

    public IReadOnlyList<RecordField> Parameters { get; }

    public IReadOnlyList<RecordField> Properties { get; }

    public static RecordShape Of(Type type) => Known.GetOrAdd(type, static t => new RecordShape(t));

    public object New(object?[] arguments) =>
        _constructor is null ? Activator.CreateInstance(_type)! : _constructor.Invoke(arguments.AsSpan());
}
