using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>The JSON of the ordinary values that System.Text.Json alone cannot write or read back.</summary>
/// <remarks>
/// Only such values are written in this way, because the digests of requests depend on the bytes of all others. The forms are stored, so
/// they must never change. Except for an omitted property, a reader that does not know them fails, and misreads nothing.
/// <code>
/// a computed property that throws   is omitted
/// a number that is not finite       "NaN", "Infinity", "-Infinity"
/// a typed id as a key               {"{\"Value\":7}": 1}
/// a dictionary with a comparer      ["OrdinalIgnoreCase", {"a": 1}]
/// a set with a comparer             {"SortedOrdinal": ["a"]}
/// a union of records                {"Cash": {"Amount": 1}}
/// </code>
/// </remarks>
internal sealed class ExtendedJson(JsonSerializerOptions plain) : JsonConverterFactory
{
    private static readonly Type[] Dictionaries =
    [
        typeof(Dictionary<,>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(SortedDictionary<,>), typeof(SortedList<,>),
        typeof(OrderedDictionary<,>), typeof(ConcurrentDictionary<,>), typeof(ImmutableDictionary<,>), typeof(IImmutableDictionary<,>),
        typeof(ImmutableSortedDictionary<,>),
    ];

    private static readonly Type[] Sets =
    [
        typeof(HashSet<string>), typeof(ISet<string>), typeof(IReadOnlySet<string>), typeof(SortedSet<string>),
        typeof(ImmutableHashSet<string>), typeof(IImmutableSet<string>), typeof(ImmutableSortedSet<string>),
    ];

    public static JsonSerializerOptions Extend(JsonSerializerOptions plain)
    {
        var extended = new JsonSerializerOptions(plain)
        {
            NumberHandling = plain.NumberHandling | JsonNumberHandling.AllowNamedFloatingPointLiterals,
            TypeInfoResolver = plain.TypeInfoResolver!.WithAddedModifier(info => OmitFailingProperties(info, plain)),
        };

        // A converter would restart the ids of references.
        if (plain.ReferenceHandler is null || plain.ReferenceHandler == ReferenceHandler.IgnoreCycles)
            extended.Converters.Add(new ExtendedJson(plain));
        extended.MakeReadOnly();
        return extended;
    }

    /// <summary>Whether it is a standard dictionary whose keys System.Text.Json cannot write as names.</summary>
    public static bool HasTypedKeys(JsonTypeInfo info)
    {
        if (!IsDictionary(info))
            return false;
        var key = info.Options.GetTypeInfo(info.KeyType!);
        if (key.Kind != JsonTypeInfoKind.None)
            return true;

        // The converter of a typed id often handles only values. For the runtime's own types, the serializer then has a substitute.
        var writer = key.Converter.GetType().GetMethod(nameof(JsonConverter<>.WriteAsPropertyName))?.DeclaringType;
        var isOfApplication = !MemberUsage.IsOfLibrary(key.Type) && !key.Type.IsEnum;
        return isOfApplication && writer is not null && ObjectShape.Is(writer, typeof(JsonConverter<>));
    }

    /// <summary>Whether it may be written with the name of its comparer.</summary>
    public static bool MayNameComparer(JsonTypeInfo info) => info.Kind == JsonTypeInfoKind.Enumerable ? Sets.Contains(info.Type)
        : IsDictionary(info) && info.KeyType == typeof(string) && !MayBeExtensionData(info);

    /// <summary>The cases of a union that are JSON objects, by name; null unless System.Text.Json cannot tell them apart.</summary>
    public static Dictionary<string, Type>? NamedCasesOf(JsonTypeInfo info)
    {
        if (info is not { Kind: JsonTypeInfoKind.Union, TypeClassifier: null })
            return null;
        var objects = info.UnionCases.Select(option => Nullable.GetUnderlyingType(option.CaseType) ?? option.CaseType)
            .Where(type => info.Options.GetTypeInfo(type).Kind is JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary).ToList();
        return objects.Count > 1 && objects.DistinctBy(NameOf).Count() == objects.Count ? objects.ToDictionary(NameOf) : null;
    }

    public override bool CanConvert(Type typeToConvert) => plain.TryGetTypeInfo(typeToConvert, out var info)
        && Nullable.GetUnderlyingType(typeToConvert) is null
        && (HasTypedKeys(info) || MayNameComparer(info) || NamedCasesOf(info) is not null);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var info = plain.GetTypeInfo(typeToConvert);
        var (converter, argument) = info.Kind switch
        {
            JsonTypeInfoKind.Union => (typeof(UnionConverter<>).MakeGenericType(info.Type), info),
            JsonTypeInfoKind.Enumerable => (typeof(StringSetConverter<>).MakeGenericType(info.Type), plain),
            _ => (typeof(DictionaryConverter<,,>).MakeGenericType(info.Type, info.KeyType!, info.ElementType!), (object)HasTypedKeys(info)),
        };
        return (JsonConverter)Activator.CreateInstance(converter, argument)!;
    }

    private static bool IsDictionary(JsonTypeInfo info) =>
        info.Kind == JsonTypeInfoKind.Dictionary && Array.Exists(Dictionaries, standard => ObjectShape.Is(info.Type, standard));

    // The serializer cannot spread the members of [JsonExtensionData] if their dictionary has a converter.
    private static bool MayBeExtensionData(JsonTypeInfo info) =>
        info.Type == typeof(Dictionary<string, object>) || info.Type == typeof(IDictionary<string, object>)
        || info.Type == typeof(Dictionary<string, JsonElement>) || info.Type == typeof(IDictionary<string, JsonElement>);

    private static string NameOf(Type type) =>
        type.IsGenericType ? $"{type.Name.Split('`')[0]}({string.Join(' ', type.GenericTypeArguments.Select(NameOf))})" : type.Name;

    // A property that nobody reads back has no data of its own.
    private static void OmitFailingProperties(JsonTypeInfo info, JsonSerializerOptions plain)
    {
        if (info.Kind != JsonTypeInfoKind.Object || plain.IgnoreReadOnlyProperties)
            return;
        var known = plain.GetTypeInfo(info.Type);
        var computed = known.Properties.Where(each => !JsonLayout.IsRead(each, known)).Select(each => each.Name).ToHashSet();
        foreach (var property in info.Properties)
        {
            if (property is not { Get: { } get, IsExtensionData: false, PropertyType: var type } || !computed.Contains(property.Name))
                continue;
            var blank = type.IsValueType ? RuntimeHelpers.GetUninitializedObject(type) : null;
            var isWanted = property.ShouldSerialize;
            property.Get = owner => TryGet(get, owner, out var value) ? value : blank;
            property.ShouldSerialize = (owner, value) => TryGet(get, owner, out _) && isWanted?.Invoke(owner, value) != false;
        }
    }

    private static bool TryGet(Func<object, object?> get, object owner, out object? value)
    {
        try
        {
            value = get(owner);
            return true;
        }
        catch (Exception failure) when (!ProcessFailure.Is(failure))
        {
            value = null;
            return false;
        }
    }
}
