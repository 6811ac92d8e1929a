using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Finds the usual reasons why System.Text.Json cannot read a type back. It sees only declarations, so each value is still checked.
/// </summary>
internal sealed class JsonTypeCheck(JsonSerializerOptions options)
{
    // A generic type can have members of ever new types.
    private const int MaxTypes = 200;

    private static readonly Type[] Stacks =
        [typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    private readonly HashSet<Type> _seen = [];

    /// <returns>The first problem of the type or its members, with the remedy; null if none was found.</returns>
    public static string? FindProblem(Type type, JsonSerializerOptions options)
    {
        if (type.ContainsGenericParameters)
            return "A generic type has no manifest. Use a type that is not generic.";
        try
        {
            options.MakeReadOnly(populateMissingResolver: true);
            return FindRejectedDiscriminator(type, options) ?? new JsonTypeCheck(options).Inspect(type, type.Name);
        }
        catch (Exception unsupported)
        {
            return unsupported.Message;
        }
    }

    // A value is written with the $type of its base type, but read as its own type, which must then skip that property.
    private static string? FindRejectedDiscriminator(Type type, JsonSerializerOptions options)
    {
        var info = options.GetTypeInfo(type);
        var skipsUnknown = (info.UnmappedMemberHandling ?? options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Skip
            && options.ReferenceHandler != ReferenceHandler.Preserve;
        if (skipsUnknown || info.PolymorphismOptions is not null)
            return null;
        List<Type> ancestors = [.. type.GetInterfaces()];
        for (var parent = type.BaseType; parent is not null; parent = parent.BaseType)
            ancestors.Add(parent);
        return ancestors.SelectMany(ancestor => ancestor.GetCustomAttributes<JsonDerivedTypeAttribute>())
            .Any(derived => derived.DerivedType == type && derived.TypeDiscriminator is not null)
            ? "With these options, a [JsonDerivedType] is readable only as a member of another type. Wrap it, or use the default "
                + "UnmappedMemberHandling and ReferenceHandler."
            : null;
    }

    private static bool IsRestored(JsonPropertyInfo property) => property.Set is not null || property.AssociatedParameter is not null;

    private static string NameOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    private string? Inspect(Type declared, string member)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (_seen.Count == MaxTypes || !_seen.Add(type))
            return null;
        var info = options.GetTypeInfo(type);
        if (type == typeof(object) && info.Converter.GetType().Assembly == typeof(JsonConverter).Assembly)
            return $"{member} has values of the type object, which are read back as raw JSON. Declare their exact type.";
        if (info.ElementType is { } element)
        {
            return Array.Exists(Stacks, stack => ObjectShape.Is(type, stack))
                ? $"{member} is a stack, which is read back in reverse order. Use a list."
                : Inspect(element, member);
        }

        if (info.Kind != JsonTypeInfoKind.Object)
            return null;
        var derived = (info.PolymorphismOptions?.DerivedTypes ?? []).Select(each => Inspect(each.DerivedType, member));
        var members = info.Properties.Where(property => IsRestored(property) && property is { Get: not null, CustomConverter: null })
            .Select(property => Inspect(property.PropertyType, $"{type.Name}.{NameOf(property)}"));
        return FindOwnProblem(info, member) ?? derived.Concat(members).FirstOrDefault(problem => problem is not null);
    }

    private string? FindOwnProblem(JsonTypeInfo info, string member)
    {
        var type = info.Type;
        if (type.IsAbstract && info.CreateObject is null)
            return info.PolymorphismOptions is null ? $"{member} uses the abstract type {type.Name}. Add [JsonDerivedType] to it." : null;
        if (info.CreateObject is null)
        {
            // Such a constructor may compute any other member.
            var bound = info.Properties.Count(property => property.AssociatedParameter is { IsMemberInitializer: false });
            return (info.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length <= bound
                ? null
                : $"{type.Name} has no usable constructor. Mark one whose parameters match its properties with [JsonConstructor].";
        }

        var handling = info.PreferredPropertyObjectCreationHandling ?? options.PreferredObjectCreationHandling;
        var restored = info.Properties
            .Where(property => IsRestored(property) || (property.ObjectCreationHandling ?? handling) == JsonObjectCreationHandling.Populate)
            .Select(NameOf).ToList();
        var fields = ObjectComparison.FieldsOf(ObjectShape.Of(type), ObjectComparison.Scope.Operation);
        if (type.IsValueType && fields.Length > 0 && restored.Count == 0)
            return $"{member} uses the struct {type.Name}, which is read back empty. Use a record struct, or add a JsonConverter.";
        return fields.Where(IsPublicData).Select(ObjectComparison.NameOf).Except(restored).FirstOrDefault() is { } lost
            ? $"{type.Name}.{lost} is not read back. Use a public property with a public setter."
            : null;

        // A private field may be a cache, and any other property without a setter may be a constant.
        bool IsPublicData(FieldInfo field) => field.IsPublic || (info.Properties.Any(p => NameOf(p) == ObjectComparison.NameOf(field))
            && (!field.IsInitOnly || ObjectShape.Of(field.FieldType) is { IsCollection: true, IsReadOnly: false }));
    }
}
