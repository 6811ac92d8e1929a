using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>The members and parts of one type, prepared for a fast <see cref="JsonScan"/>. Thread-safe.</summary>
internal sealed class JsonLayout
{
    private readonly Cache _all;

    private JsonLayout(JsonTypeInfo info, Cache all)
    {
        (Info, _all) = (info, all);
        Members = [.. info.Properties.Where(property => !property.IsExtensionData).Select(property => new Member(property, this))];
        KeepsUnknownMembers = Members.Length < info.Properties.Count;
        Retired = RetiredMembersAttribute.PathsOf(info.Type);
        (HasTypedKeys, MayNameComparer) = (ExtendedJson.HasTypedKeys(info), ExtendedJson.MayNameComparer(info));
        NamedCases = ExtendedJson.NamedCasesOf(info);
        IsFloatingPoint = info.Type == typeof(double) || info.Type == typeof(float) || info.Type == typeof(Half);
    }

    public JsonTypeInfo Info { get; }

    public Member[] Members { get; }

    /// <summary>Whether it has a property with [JsonExtensionData].</summary>
    public bool KeepsUnknownMembers { get; }

    /// <inheritdoc cref="RetiredMembersAttribute.PathsOf"/>
    public string[][] Retired { get; }

    /// <inheritdoc cref="ExtendedJson.HasTypedKeys"/>
    public bool HasTypedKeys { get; }

    /// <inheritdoc cref="ExtendedJson.MayNameComparer"/>
    public bool MayNameComparer { get; }

    /// <inheritdoc cref="ExtendedJson.NamedCasesOf"/>
    public Dictionary<string, Type>? NamedCases { get; }

    public bool IsFloatingPoint { get; }

    /// <summary>The items of a collection, or the values of a dictionary.</summary>
    public JsonLayout Element => field ??= Of(Info.ElementType!);

    // A value is written with the discriminator of its base type, even if it is then read as its own type.
    private string[] Discriminators => field ??=
    [
        .. Immutability.Ancestry(Info.Type).Concat(Info.Type.GetInterfaces())
            .Select(type => ApplicationCode.TryGet(() => Info.Options.GetTypeInfo(type).PolymorphismOptions?.TypeDiscriminatorPropertyName))
            .OfType<string>(),
    ];

    /// <summary>Whether reading gives the property the value that the JSON has. Any other is computed or ignored.</summary>
    public static bool IsRead(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        var handling = property.ObjectCreationHandling ?? owner.PreferredPropertyObjectCreationHandling
            ?? owner.Options.PreferredObjectCreationHandling;
        return property.Set is not null || property.AssociatedParameter is not null || handling == JsonObjectCreationHandling.Populate;
    }

    public JsonLayout Of(Type type) => _all.Of(type);

    /// <summary>Whether the serializer itself writes a member of this name.</summary>
    public bool IsMetadata(string name) =>
        Discriminators.Contains(name) || (Info.Options.ReferenceHandler is not null && name is "$id" or "$ref");

    /// <summary>The layouts for one set of options.</summary>
    internal sealed class Cache(JsonSerializerOptions options)
    {
        private readonly ConcurrentDictionary<Type, JsonLayout> _known = [];

        public JsonLayout Of(Type type) => _known.GetOrAdd(type, static (type, all) => all.Create(type), this);

        // A converter may be registered for a nullable type alone.
        private JsonLayout Create(Type type)
        {
            var info = options.GetTypeInfo(type);
            var isOfRuntime = info.Converter.GetType().Assembly == typeof(JsonConverter).Assembly;
            return isOfRuntime && Nullable.GetUnderlyingType(type) is { } inner ? Of(inner) : new JsonLayout(info, this);
        }
    }

    internal sealed class Member(JsonPropertyInfo declared, JsonLayout owner)
    {
        private readonly bool _isOpen = declared.CustomConverter is null && IsRead(declared, owner.Info);
        private StrongBox<Blanks>? _used;

        public string Name => declared.Name;

        public byte[] Utf8Name { get; } = Encoding.UTF8.GetBytes(declared.Name);

        public string NameInCode { get; } = (declared.AttributeProvider as MemberInfo)?.Name ?? declared.Name;

        /// <inheritdoc cref="Blanks"/>
        public Blanks Used => (_used ??= new(UsedBlanks.Of(declared, owner.Info))).Value;

        /// <summary>Null if the value is not read, or if a converter of the property reads it.</summary>
        public JsonLayout? Layout => _isOpen ? field ??= owner.Of(declared.PropertyType) : null;
    }
}
