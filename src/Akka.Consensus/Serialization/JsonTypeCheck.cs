using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Serialization;

/// <summary>What the declarations of a type and its members show about a round trip through System.Text.Json.</summary>
internal sealed class JsonTypeCheck
{
    // A generic type can have members of ever new types.
    private const int MaxTypes = 200;

    private static readonly Type[] Stacks =
        [typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    private readonly HashSet<Type> _seen = [];
    private readonly JsonSerializerOptions _options;
    private readonly JsonConverter[] _lossless;

    /// <param name="type">The type as which a value is read.</param>
    /// <param name="options">The options, which are read-only.</param>
    /// <param name="lossless">The converters of this library.</param>
    public JsonTypeCheck(Type type, JsonSerializerOptions options, JsonConverter[] lossless)
    {
        (_options, _lossless) = (options, lossless);
        IsUndecided = options is not
        {
            ReferenceHandler: null, DictionaryKeyPolicy: null, DefaultIgnoreCondition: JsonIgnoreCondition.Never,
            IgnoreReadOnlyProperties: false, IgnoreReadOnlyFields: false, UnmappedMemberHandling: JsonUnmappedMemberHandling.Skip,
            NumberHandling: JsonNumberHandling.Strict or JsonNumberHandling.AllowReadingFromString,
        };
        try
        {
            Problem = Inspect(type, "the value");
        }
        catch (Exception unsupported) when (unsupported is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            IsUndecided = true; // a value that has such a part fails with the serializer's own message
        }
    }

    /// <summary>Why the type certainly loses data, with the remedy; null if that is not certain.</summary>
    public string? Problem { get; }

    /// <summary>Whether each value must be read back. Otherwise only a subclass, a comparer or invalid text can get lost.</summary>
    public bool IsUndecided { get; private set; }

    /// <summary>Whether a converter of the application takes part, which may round a value on purpose.</summary>
    public bool HasConverter { get; private set; }

    /// <summary>The public fields and automatic properties that the serializer does not set.</summary>
    public HashSet<FieldInfo> Unread { get; } = [];

    private static bool IsRestored(JsonPropertyInfo property) => property.Set is not null || property.AssociatedParameter is not null;

    private static string NameOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    private static bool IsGenerated(MethodInfo? method) => method?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    /// <summary>Whether it is a field or an automatic property, so that no code of the application runs in its accessors.</summary>
    private static bool IsPlain(JsonPropertyInfo property) => property.AttributeProvider is FieldInfo
        || (property.AttributeProvider is PropertyInfo declared && Array.TrueForAll(declared.GetAccessors(nonPublic: true), IsGenerated));

    private static bool IsStack(Type type) => Array.Exists(Stacks, stack => ObjectShape.Is(type, stack));

    /// <summary>Finds a field that is meant to hold data, and is empty after each read. Any other may be a constant or a cache.</summary>
    private static string? FindLostField(JsonTypeInfo info, List<FieldInfo> unread, bool isEmpty, string member)
    {
        if (ApplicationCode.TryGet(() => info.CreateObject?.Invoke()) is not { } blank)
            return null;
        var type = info.Type;
        var lost = unread.Find(field => field.DeclaringType == type && MemberUsage.IsBlank(field.GetValue(blank)) && IsData(field));
        if (lost is null)
            return null;
        return type.IsValueType && isEmpty
            ? $"The struct {type.Name} in {member} is read back empty. Use a record struct, [JsonConstructor] or a JsonConverter."
            : ReadBack.DescribeLost($"{type.Name}.{ObjectComparison.NameOf(lost)}");

        bool IsData(FieldInfo field)
        {
            var isVisible = field.IsPublic || info.Properties.Any(property => NameOf(property) == ObjectComparison.NameOf(field));
            var canChange = !field.IsInitOnly
                || (!field.FieldType.IsArray && ObjectShape.Of(field.FieldType) is { IsCollection: true, IsReadOnly: false });
            return (type.IsValueType && isEmpty) || (isVisible && canChange);
        }
    }

    private string? Inspect(Type declared, string member)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        IsUndecided |= _seen.Count == MaxTypes || type == typeof(object);
        if (_seen.Count == MaxTypes || !_seen.Add(type) || IsCustom(_options.GetTypeInfo(declared).Converter))
            return null;
        var info = _options.GetTypeInfo(type);
        if (IsCustom(info.Converter) || info.Kind == JsonTypeInfoKind.None)
            return null;
        IsUndecided |= info is not { NumberHandling: null, UnmappedMemberHandling: null };
        var problem = info.ElementType is null ? InspectObject(info, member) : InspectCollection(info, member);
        foreach (var derived in info.PolymorphismOptions?.DerivedTypes ?? [])
        {
            IsUndecided |= derived.TypeDiscriminator is null;
            problem ??= Inspect(derived.DerivedType, member);
        }

        return problem;
    }

    private bool IsCustom(JsonConverter? converter)
    {
        if (converter is null || converter.GetType().Assembly == typeof(JsonConverter).Assembly || _lossless.Contains(converter))
            return false;
        return IsUndecided = HasConverter = true;
    }

    private string? InspectCollection(JsonTypeInfo info, string member)
    {
        if (IsStack(info.Type))
            return $"The stack in {member} is read back in reverse order. Use a list.";
        try
        {
            if (info.PolymorphismOptions is null)
                JsonSerializer.Deserialize(info.KeyType is null ? "[]" : "{}", info);
        }
        catch (NotSupportedException)
        {
            return $"The {info.Type.Name} in {member} cannot be read. Use an array, a list, a HashSet, a Dictionary or an immutable "
                + "collection.";
        }

        IsUndecided |= !info.Type.IsArray && !MemberUsage.IsOfLibrary(info.Type);
        return (info.KeyType is { } key ? Inspect(key, member) : null) ?? Inspect(info.ElementType!, member);
    }

    private string? InspectObject(JsonTypeInfo info, string member)
    {
        var type = info.Type;
        if (type.IsAbstract && info.CreateObject is null)
        {
            return info.PolymorphismOptions is null
                ? $"The abstract type {type.Name} in {member} cannot be read. Add [JsonDerivedType] with a discriminator to it."
                : null;
        }

        var bound = info.Properties.Count(property => property.AssociatedParameter is { IsMemberInitializer: false });
        if (info.CreateObject is null && (info.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length != bound)
            return $"{type.Name} has no usable constructor. Mark one whose parameters match its properties with [JsonConstructor].";

        // Only the constructor of a positional record is known to store its arguments. Other code may compute or repair any member.
        var restored = info.Properties.Where(IsRestored).ToList();
        var handling = info.PreferredPropertyObjectCreationHandling ?? _options.PreferredObjectCreationHandling;
        var runsCode = (bound > 0 && !type.GetMethods().Any(method => method.Name == "Deconstruct" && IsGenerated(method)))
            || info is not { OnDeserializing: null, OnDeserialized: null } || !restored.TrueForAll(IsPlain)
            || info.Properties.Any(property => (property.ObjectCreationHandling ?? handling) == JsonObjectCreationHandling.Populate);
        var others = ObjectComparison.FieldsOf(ObjectShape.Of(type), ObjectComparison.Scope.Value)
            .Where(field => !restored.Exists(property => property.Get is not null && NameOf(property) == ObjectComparison.NameOf(field)))
            .ToList();
        Unread.UnionWith(others.Where(field => field.IsPublic || field.Name.EndsWith("BackingField", StringComparison.Ordinal)));
        IsUndecided |= runsCode || others.Count > 0;
        var problem = runsCode || others.Count == 0 ? null : FindLostField(info, others, isEmpty: restored.Count == 0, member);
        foreach (var property in restored.Where(property => property.Get is not null))
        {
            IsUndecided |= property is not { ShouldSerialize: null, NumberHandling: null, IsExtensionData: false };
            if (!IsCustom(property.CustomConverter) && !(runsCode && IsStack(property.PropertyType)))
                problem ??= Inspect(property.PropertyType, $"{type.Name}.{NameOf(property)}");
        }

        return problem;
    }
}
