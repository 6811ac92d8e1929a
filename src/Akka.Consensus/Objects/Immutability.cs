using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Akka.Consensus.Objects;

/// <summary>Decides from its declaration whether a type is immutable. A cast of a read-only view can still change a value.</summary>
internal sealed class Immutability(Assembly ofRoot)
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // A generic type can have members of ever new types.
    private const int MaxTypes = 1000;

    // Each is as immutable as its type arguments.
    private static readonly FrozenSet<Type> ReadOnlyTypes =
    [
        typeof(IEnumerable<>), typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>), typeof(IReadOnlySet<>), typeof(ILookup<,>),
        typeof(IReadOnlyDictionary<,>), typeof(ReadOnlyCollection<>), typeof(ReadOnlySet<>), typeof(ReadOnlyDictionary<,>),
        typeof(ReadOnlyMemory<>), typeof(Lazy<>), typeof(IComparer<>), typeof(IEqualityComparer<>), typeof(StringComparer),
        typeof(System.Text.Json.JsonElement), typeof(System.Net.IPAddress),
    ];

    private readonly HashSet<Type> _seen = [];

    /// <summary>Whether no value of a type can be changed, apart from its caches.</summary>
    public static bool Holds(Type type) => FindMutablePart(type) is null;

    /// <returns>The name of a type or member through which a value can be changed; null if there is none.</returns>
    public static string? FindMutablePart(Type type) => new Immutability(type.Assembly).Inspect(type, type.Name);

    /// <summary>Whether a value needs no copy whatever it refers to. False for a view, a cache, or a class that can be extended.</summary>
    public static bool HoldsForSubtypes(Type type) => HoldsForSubtypes(type, []);

    private static bool HoldsForSubtypes(Type type, HashSet<Type> seen)
    {
        if (IsScalar(type) || !seen.Add(type))
            return true;
        if (IsImmutableCollection(type))
            return type.GenericTypeArguments.All(argument => HoldsForSubtypes(argument, seen));
        return type is { IsSealed: true, IsArray: false }
            && FieldsOf(type).All(field => IsFixed(field) && HoldsForSubtypes(field.FieldType, seen));
    }

    private static bool IsScalar(Type type) =>
        type.IsPrimitive || type.IsEnum || type == typeof(string) || type == typeof(Uri) || type == typeof(System.Numerics.BigInteger);

    private static bool IsImmutableCollection(Type type) =>
        type is { Namespace: "System.Collections.Immutable" or "System.Collections.Frozen", IsPublic: true, IsArray: false };

    // The fields of a struct change only with its place, which is a field of something else.
    private static bool IsFixed(FieldInfo field) => field.IsInitOnly || field.DeclaringType!.IsValueType;

    public static IEnumerable<Type> Ancestry(Type? type) =>
        type is null || type == typeof(object) ? [] : Ancestry(type.BaseType).Prepend(type);

    private static IEnumerable<FieldInfo> FieldsOf(Type type) =>
        Ancestry(type).SelectMany(part => part.GetFields(Any | BindingFlags.DeclaredOnly));

    /// <summary>The types that a field can hold. A union declares its value as an object, and has one constructor for each case.</summary>
    private static IEnumerable<Type> TypesHeldBy(FieldInfo field)
    {
        var owner = field.DeclaringType!;
        var isUnionValue = owner.IsDefined(typeof(UnionAttribute)) && field.FieldType == typeof(object)
            && field.IsDefined(typeof(CompilerGeneratedAttribute)) && ObjectComparison.NameOf(field) == nameof(IUnion.Value);
        return isUnionValue
            ? owner.GetConstructors(Any).SelectMany(constructor => constructor.GetParameters()).Select(p => p.ParameterType)
            : [field.FieldType];
    }

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    /// <summary>Whether no code outside the class can make it change a private field.</summary>
    private static bool HasOnlyGetters(Type type) => Ancestry(type).All(part =>
        part.GetNestedTypes(Any).All(nested => nested.IsEnum || nested.IsDefined(typeof(CompilerGeneratedAttribute)))
        && part.GetMethods(Any | BindingFlags.Static | BindingFlags.DeclaredOnly).Where(method => !method.IsPrivate || method.IsVirtual)
            .All(method => !method.ReturnType.IsAssignableTo(typeof(Delegate)) && IsHarmless(method, part)));

    private static bool Mentions(Type type, Type part) =>
        type == part || (type.HasElementType ? [type.GetElementType()!] : type.GenericTypeArguments).Any(inner => Mentions(inner, part));

    private static bool IsHarmless(MethodInfo method, Type owner) => method.IsStatic
        ? (method.IsSpecialName && method.ReturnType == typeof(bool))
            || !Array.Exists(method.GetParameters(), parameter => Mentions(parameter.ParameterType, owner))
        : (method.IsSpecialName && method.Name.Contains("get_", StringComparison.Ordinal))
            || method.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit))
            || method.Name is nameof(Equals) or nameof(GetHashCode) or nameof(ToString) or "CompareTo" or "Deconstruct" or "PrintMembers"
                or "<Clone>$";

    private static IEnumerable<Type> TypesIn(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException partly)
        {
            return partly.Types.OfType<Type>();
        }
    }

    private static string? First(IEnumerable<string?> parts) => parts.FirstOrDefault(part => part is not null);

    private string? Inspect(Type type, string member)
    {
        if (IsScalar(type) || type.IsGenericParameter || !_seen.Add(type))
            return null;

        // A mutable type does not count if it is hidden, but does at its next use.
        var part = InspectNew(type, member);
        if (part is not null)
            _seen.Remove(type);
        return part;
    }

    private string? InspectNew(Type type, string member)
    {
        if (type.HasElementType || type == typeof(object) || _seen.Count > MaxTypes)
            return member;
        if (IsImmutableCollection(type) || ReadOnlyTypes.Contains(DefinitionOf(type)))
            return First(type.GenericTypeArguments.Select(argument => Inspect(argument, member)));
        if (ObjectShape.Of(type) is { IsOpaque: true } service)
            return service.IsHandle ? member : null;

        // The caller's member says more than the private fields of a list.
        if (type.Namespace?.Split('.')[0] == "System")
            return type.IsAbstract || InspectMembers(type) is not null ? member : null;
        return InspectMembers(type) ?? (type.IsSealed ? null : InspectSubtypes(type, member));
    }

    private string? InspectMembers(Type type)
    {
        var data = FieldsOf(type).Where(field => !field.IsDefined(typeof(NonSerializedAttribute))).ToList();
        var part = First(data.Select(InspectField));
        if (part is null || !HasOnlyGetters(type))
            return part;

        // Its private fields are out of reach, unless a getter shows them.
        var getters = type.GetProperties(Any).Where(property => property.GetMethod is { IsPrivate: false } or { IsVirtual: true });
        return First(data.Where(field => !field.IsPrivate).Select(InspectField))
            ?? First(getters.Select(property => Inspect(property.PropertyType, $"{type.Name}.{property.Name}")));

        string? InspectField(FieldInfo field)
        {
            var name = $"{field.DeclaringType!.Name}.{ObjectComparison.NameOf(field)}";
            return IsFixed(field) ? First(TypesHeldBy(field).Select(held => Inspect(held, name))) : name;
        }
    }

    // Code reaches the members of a subclass by a pattern, as with a closed set of records.
    private string? InspectSubtypes(Type type, string member)
    {
        var subtypes = new[] { type.Assembly, ofRoot }.Distinct().SelectMany(TypesIn).Where(other => other != DefinitionOf(type)
            && Ancestry(other).Concat(other.GetInterfaces()).Any(parent => DefinitionOf(parent) == DefinitionOf(type))).ToList();
        if (type.IsAbstract && subtypes is [])
            return member;
        var arguments = subtypes.Exists(subtype => subtype.IsGenericType) ? type.GenericTypeArguments : [];
        return First(subtypes.Select(InspectMembers).Concat(arguments.Select(argument => Inspect(argument, member))));
    }
}
