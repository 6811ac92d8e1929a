using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>What the declarations of a type and its members show about a round trip through System.Text.Json.</summary>
internal sealed class JsonTypeCheck
{
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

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
            Problem = Inspect(type, new Place("the value", MayBeRepaired: false));
        }
        catch (Exception unsupported) when (!ProcessFailure.Is(unsupported))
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

    /// <summary>Whether it has arrays of bytes. The writer has no callback for them, so it cannot see that one is shared.</summary>
    public bool HasBytes => _seen.Contains(typeof(byte[]));

    /// <summary>Whether it has a dictionary with typed keys, or a union whose cases need names.</summary>
    public bool MayHaveNoPlainForm { get; private set; }

    /// <summary>Whether a value may need the marks of <see cref="UsedBlanks"/>.</summary>
    public bool MayUseBlanks { get => field || _seen.Count == MaxTypes; private set; }

    /// <summary>The public fields and automatic properties that the serializer does not set.</summary>
    public HashSet<FieldInfo> Unread { get; } = [];

    public static bool IsStack(Type type) => Array.Exists(Stacks, stack => ObjectShape.Is(type, stack));

    private static bool IsRestored(JsonPropertyInfo property) => property.Set is not null || property.AssociatedParameter is not null;

    private static string NameOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    private static bool IsGenerated(MethodInfo? method) => method?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    /// <summary>Whether it is a field or an automatic property, so that no code of the application runs in its accessors.</summary>
    private static bool IsPlain(JsonPropertyInfo property) => property.AttributeProvider is FieldInfo
        || (property.AttributeProvider is PropertyInfo declared && Array.TrueForAll(declared.GetAccessors(nonPublic: true), IsGenerated));

    private static Type? OwnerOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.DeclaringType;

    private static bool IsStoredIn(JsonPropertyInfo property, FieldInfo field) =>
        OwnerOf(property) == field.DeclaringType && NameOf(property) == ObjectComparison.NameOf(field);

    /// <summary>
    /// False if a positional record declares a property again, to validate or normalize it. A <c>with</c> expression skips that code, but
    /// reading does not. Only the constructor's instructions show the difference.
    /// </summary>
    private static bool StoresArguments(List<JsonPropertyInfo> properties) => properties
        .Where(property => property.AssociatedParameter is { IsMemberInitializer: false }).GroupBy(OwnerOf)
        .All(own => own.Key?.GetConstructors(AnyInstance).Any(constructor => CountLeadingStores(constructor) >= own.Count()) == true);

    private static int CountLeadingStores(ConstructorInfo constructor)
    {
        // Each is ldarg.0, then ldarg.1 to ldarg.3 or ldarg.s, then stfld with its token.
        ReadOnlySpan<byte> code = constructor.GetMethodBody()?.GetILAsByteArray();
        var count = 0;
        for (; code is [0x02, >= 0x03 and <= 0x05, 0x7D, ..] or [0x02, 0x0E, _, 0x7D, ..]; count++)
            code = code[(code[1] == 0x0E ? 8 : 7)..];
        return count;
    }

    /// <summary>Finds a field that is meant to hold data, and is empty after each read. Any other may be a constant or a cache.</summary>
    private static string? FindLostField(JsonTypeInfo info, List<FieldInfo> unread, bool isEmpty, Place place)
    {
        if (ApplicationCode.TryGet(() => info.CreateObject?.Invoke()) is not { } blank)
            return null;
        var type = info.Type;
        var lost = unread.Find(field => field.DeclaringType == type && MemberUsage.IsBlank(field.GetValue(blank)) && IsData(field));
        if (lost is null)
            return null;
        return type.IsValueType && isEmpty
            ? $"The struct {type.Name} in {place.Member} is read back empty. Use a record struct, [JsonConstructor] or a JsonConverter."
            : ReadBack.DescribeLost($"{type.Name}.{ObjectComparison.NameOf(lost)}");

        bool IsData(FieldInfo field)
        {
            var isVisible = field.IsPublic || info.Properties.Any(property => NameOf(property) == ObjectComparison.NameOf(field));
            var canChange = !field.IsInitOnly
                || (!field.FieldType.IsArray && ObjectShape.Of(field.FieldType) is { IsCollection: true, IsReadOnly: false });
            return (type.IsValueType && isEmpty) || (isVisible && canChange && !place.MayBeRepaired);
        }
    }

    private string? Inspect(Type declared, Place place)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        IsUndecided |= _seen.Count == MaxTypes || type == typeof(object);
        if (_seen.Count == MaxTypes || !_seen.Add(type) || IsCustom(_options.GetTypeInfo(declared).Converter))
            return null;
        var info = _options.GetTypeInfo(type);
        if (IsCustom(info.Converter) || info.Kind == JsonTypeInfoKind.None)
            return null;
        MayHaveNoPlainForm |= ExtendedJson.HasTypedKeys(info) || ExtendedJson.NamedCasesOf(info) is not null;
        if (info.Kind == JsonTypeInfoKind.Union)
            return InspectUnion(info, place);
        IsUndecided |= info is not { NumberHandling: null, UnmappedMemberHandling: null };
        var problem = info.ElementType is null ? InspectObject(info, place) : InspectCollection(info, place);
        foreach (var derived in info.PolymorphismOptions?.DerivedTypes ?? [])
        {
            IsUndecided |= derived.TypeDiscriminator is null;
            problem ??= Inspect(derived.DerivedType, place);
        }

        return problem;
    }

    private bool IsCustom(JsonConverter? converter)
    {
        if (converter is null || converter.GetType().Assembly == typeof(JsonConverter).Assembly || _lossless.Contains(converter))
            return false;
        return IsUndecided = HasConverter = true;
    }

    private string? InspectUnion(JsonTypeInfo info, Place place)
    {
        // The JSON may not name the case, so only reading shows whether the same one comes back.
        IsUndecided = true;
        return info.UnionCases.Select(option => Inspect(option.CaseType, place)).FirstOrDefault(problem => problem is not null);
    }

    private string? InspectCollection(JsonTypeInfo info, Place place)
    {
        if (IsStack(info.Type) && !place.MayBeRepaired)
            return ReadBack.DescribeReversed(place.Member);
        try
        {
            if (info.PolymorphismOptions is null)
                JsonSerializer.Deserialize(info.KeyType is null ? "[]" : "{}", info);
        }
        catch (NotSupportedException)
        {
            return $"The {info.Type.Name} in {place.Member} cannot be read. Use an array, a list, a HashSet, a Dictionary or an "
                + "immutable collection.";
        }

        IsUndecided |= !info.Type.IsArray && !MemberUsage.IsOfLibrary(info.Type);
        return (info.KeyType is { } key ? Inspect(key, place) : null) ?? Inspect(info.ElementType!, place);
    }

    private string? InspectObject(JsonTypeInfo info, Place place)
    {
        var type = info.Type;
        if (type.IsAbstract && info.CreateObject is null)
        {
            return info.PolymorphismOptions is null
                ? $"The abstract type {type.Name} in {place.Member} cannot be read. Add [JsonDerivedType] with a discriminator to it."
                : null;
        }

        var bound = info.Properties.Count(property => property.AssociatedParameter is { IsMemberInitializer: false });
        var parameters = (info.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters() ?? (type.IsValueType ? [] : null);
        if (info.CreateObject is null && parameters?.Length != bound)
        {
            IsUndecided = true; // it may serve only as the base of its derived types
            return info.PolymorphismOptions is null
                ? $"{type.Name} has no usable constructor. Mark one whose parameters match its properties with [JsonConstructor], or add a "
                    + "JsonConverter."
                : null;
        }

        // Only the constructor of a positional record is known to store its arguments. Other code may compute or repair any member.
        var restored = info.Properties.Where(IsRestored).ToList();
        var handling = info.PreferredPropertyObjectCreationHandling ?? _options.PreferredObjectCreationHandling;
        var positional = type.GetMethods().Where(method => method.Name == "Deconstruct" && IsGenerated(method));
        var runsCode = (bound > 0 && !positional.Any(method => method.GetParameters().Length == bound))
            || info is not { OnDeserializing: null, OnDeserialized: null } || !restored.TrueForAll(IsPlain)
            || info.Properties.Any(property => (property.ObjectCreationHandling ?? handling) == JsonObjectCreationHandling.Populate);
        var others = ObjectComparison.FieldsOf(ObjectShape.Of(type), ObjectComparison.Scope.MachineState)
            .Where(field => !restored.Exists(property => property.Get is not null && IsStoredIn(property, field)))
            .ToList();
        Unread.UnionWith(others.Where(field => field.IsPublic || field.Name.EndsWith("BackingField", StringComparison.Ordinal)));
        IsUndecided |= runsCode || others.Count > 0 || !StoresArguments(restored);
        var problem = runsCode || others.Count == 0 ? null : FindLostField(info, others, isEmpty: restored.Count == 0, place);
        foreach (var property in restored.Where(property => property.Get is not null))
        {
            MayUseBlanks |= UsedBlanks.Of(property, info) != Blanks.None;
            IsUndecided |= property is not { ShouldSerialize: null, NumberHandling: null, IsExtensionData: false };
            if (!IsCustom(property.CustomConverter))
                problem ??= Inspect(property.PropertyType, new Place($"{type.Name}.{NameOf(property)}", place.MayBeRepaired || runsCode));
        }

        return problem;
    }

    /// <summary>Where a type is used, and whether code of an enclosing type runs after it is read.</summary>
    private sealed record Place(string Member, bool MayBeRepaired);
}
