using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Security;

namespace Akka.Consensus.Serialization;

/// <summary>
/// Compares JSON with the type that is about to read it. System.Text.Json skips a member that the type lacks without a trace, and its
/// strict mode also refuses a new member that nobody uses yet. What a converter of the application reads is not looked into.
/// </summary>
internal ref struct JsonScan
{
    private const int MaxNameLength = 100;

    // The defaults of Guid, DateTime, DateTimeOffset, DateOnly, TimeSpan, TimeOnly and char.
    private static readonly string[] ZeroTexts =
        [$"{Guid.Empty}", "0001-01-01T00:00:00", "0001-01-01T00:00:00+00:00", "0001-01-01", "00:00:00", "\0"];

    private readonly ReadOnlySpan<byte> _json;
    private readonly JsonSerializerOptions _options;
    private readonly List<int>? _usedBlanks;
    private List<(int Start, int Length, string Name)>? _misspelled;

    // The entries of [RetiredMembers] such as "Address.Street", which the types on the way have for their parts.
    private HashSet<string[]>? _retiredParts;

    /// <param name="json">The JSON.</param>
    /// <param name="layout">The type.</param>
    /// <param name="usedBlanks">Takes the offsets of the values that need the mark of <see cref="UsedBlanks"/>.</param>
    public JsonScan(ReadOnlySpan<byte> json, JsonLayout layout, List<int>? usedBlanks = null)
    {
        _json = json;
        (_options, _usedBlanks) = (layout.Info.Options, usedBlanks);
        if (layout is { Info.Kind: JsonTypeInfoKind.None, IsFloatingPoint: false })
            return;
        try
        {
            var reader = ReaderAt(0);
            Value(ref reader, layout, parent: "");
        }
        catch (JsonException)
        {
            // Nothing can be read from invalid JSON, and the serializer's own exception names the path.
            Dropped = null;
        }
    }

    /// <summary>The first member that has a value, and that the type neither has nor has retired; null if there is none.</summary>
    public DroppedMember? Dropped { get; private set; }

    /// <summary>Whether it has a form of <see cref="ExtendedJson"/>, which the plain options cannot read.</summary>
    public bool IsExtended { get; private set; }

    /// <summary>Whether it has a typed key or the name of a union's case. No plain JSON could stand for this value.</summary>
    public bool HasNoPlainForm { get; private set; }

    /// <summary>The JSON, with the type's own names in place of those that differ from them only in case.</summary>
    public readonly ReadOnlySpan<byte> Respell()
    {
        if (_misspelled is null)
            return _json;
        var (bytes, copied) = (new List<byte>(_json.Length), 0);
        foreach (var (start, length, name) in _misspelled)
        {
            bytes.AddRange(_json[copied..start]);
            bytes.AddRange(JsonEncodedText.Encode(name).EncodedUtf8Bytes);
            copied = start + length;
        }

        bytes.AddRange(_json[copied..]);
        return bytes.ToArray();
    }

    private static Blanks BlankOf(Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.Null => Blanks.Null,
        JsonTokenType.False => Blanks.Zero,
        JsonTokenType.Number when !reader.ValueSpan.ContainsAnyExcept("-0."u8) => Blanks.Zero,
        JsonTokenType.String when reader.ValueSpan.IsEmpty => Blanks.Empty,
        JsonTokenType.String when ZeroTexts.Contains(reader.GetString()) => Blanks.Zero,
        JsonTokenType.StartObject or JsonTokenType.StartArray
            when reader.Read() && reader.TokenType is JsonTokenType.EndObject or JsonTokenType.EndArray => Blanks.Empty,
        _ => Blanks.None,
    };

    private static bool IsNotFinite(ref Utf8JsonReader reader) =>
        reader.ValueTextEquals("NaN"u8) || reader.ValueTextEquals("Infinity"u8) || reader.ValueTextEquals("-Infinity"u8);

    /// <summary>Moves to the name of the next member; false at the end of the object.</summary>
    private static bool NextName(ref Utf8JsonReader reader) => reader.Read() && reader.TokenType == JsonTokenType.PropertyName;

    /// <summary>Moves from the start of an object to the value of one of its members; false if it has no such member.</summary>
    private static bool Seek(ref Utf8JsonReader reader, string name)
    {
        for (; NextName(ref reader); reader.Skip())
        {
            if (reader.ValueTextEquals(name))
                return reader.Read();
        }

        return false;
    }

    // Members are usually in the order of their declaration.
    private static int IndexOf(ref Utf8JsonReader reader, JsonLayout.Member[] members, int expected)
    {
        for (var i = 0; i < members.Length; i++)
        {
            var index = expected + i < members.Length ? expected + i : expected + i - members.Length;
            if (reader.ValueTextEquals(members[index].Utf8Name))
                return index;
        }

        return -1;
    }

    private static JsonLayout? CaseOf(Utf8JsonReader reader, JsonLayout union)
    {
        if (union.Info.TypeClassifier is { } classify)
            return classify(ref reader) is { } type ? union.Of(type) : null;
        var isArray = reader.TokenType == JsonTokenType.StartArray;
        return union.Info.UnionCases.Select(option => union.Of(option.CaseType)).FirstOrDefault(option => isArray
            ? option.Info.Kind == JsonTypeInfoKind.Enumerable
            : option.Info.Kind is JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary);
    }

    private static JsonLayout? SubtypeOf(Utf8JsonReader reader, JsonLayout layout, JsonPolymorphismOptions subtypes)
    {
        if (layout.Info.TypeClassifier is { } classify)
            return classify(ref reader) is { } type ? layout.Of(type) : null;
        if (!Seek(ref reader, subtypes.TypeDiscriminatorPropertyName))
            return layout;
        for (var i = 0; i < subtypes.DerivedTypes.Count; i++)
        {
            var isNamed = (subtypes.DerivedTypes[i].TypeDiscriminator, reader.TokenType) switch
            {
                (string name, JsonTokenType.String) => reader.ValueTextEquals(name),
                (int number, JsonTokenType.Number) => reader.TryGetInt32(out var read) && read == number,
                _ => false,
            };
            if (isNamed)
                return layout.Of(subtypes.DerivedTypes[i].DerivedType);
        }

        return null;
    }

    /// <summary>A reader that is at the first token from an offset on.</summary>
    private readonly Utf8JsonReader ReaderAt(int offset)
    {
        var reader = new Utf8JsonReader(_json[offset..], new JsonReaderOptions
        {
            AllowTrailingCommas = _options.AllowTrailingCommas,
            CommentHandling = _options.ReadCommentHandling,
            MaxDepth = _options.MaxDepth,
        });
        reader.Read();
        return reader;
    }

    /// <summary>Moves from the first token of a value to its last.</summary>
    private void Value(ref Utf8JsonReader reader, JsonLayout? layout, string parent)
    {
        if (reader.TokenType == JsonTokenType.String && layout?.IsFloatingPoint == true)
            IsExtended |= !_options.NumberHandling.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals) && IsNotFinite(ref reader);
        if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
            return;
        var isArray = reader.TokenType == JsonTokenType.StartArray;
        if (!isArray && layout?.Info.PolymorphismOptions is { } subtypes)
        {
            var subtype = SubtypeOf(reader, layout, subtypes);
            if (subtype is null)
                Drop(layout, parent, subtypes.TypeDiscriminatorPropertyName);
            layout = subtype;
        }

        switch (layout?.Info.Kind)
        {
            case JsonTypeInfoKind.Object when !isArray:
                Members(ref reader, layout, parent);
                break;
            case JsonTypeInfoKind.Enumerable when isArray:
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                    Value(ref reader, layout.Element, parent);
                break;
            case JsonTypeInfoKind.Dictionary when !isArray:
                Entries(ref reader, layout, parent);
                break;
            case JsonTypeInfoKind.Dictionary when layout.MayNameComparer:
                IsExtended = true;
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                    Value(ref reader, layout, parent);
                break;

            // A list with a comparer, a discriminator or an id is an object, and one of its members has the items.
            case JsonTypeInfoKind.Enumerable:
                IsExtended |= layout.MayNameComparer;
                while (NextName(ref reader) && reader.Read())
                    Value(ref reader, layout, parent);
                break;
            case JsonTypeInfoKind.Union when !isArray && layout.NamedCases is { } cases:
                IsExtended = HasNoPlainForm = true;
                while (NextName(ref reader) && cases.GetValueOrDefault(reader.GetString()!) is var type && reader.Read())
                    Value(ref reader, type is null ? null : layout.Of(type), parent);
                break;
            case JsonTypeInfoKind.Union:
                Value(ref reader, CaseOf(reader, layout), parent);
                break;
            default:
                reader.Skip();
                break;
        }
    }

    private void Entries(ref Utf8JsonReader reader, JsonLayout layout, string parent)
    {
        while (NextName(ref reader))
        {
            if (layout.HasTypedKeys)
            {
                // A name inside a key cannot be corrected in place, so it counts as dropped.
                var keys = layout.Of(layout.Info.KeyType!);
                var key = new JsonScan(Encoding.UTF8.GetBytes(reader.GetString()!), keys);
                IsExtended = HasNoPlainForm = true;
                Dropped ??= key.Dropped;
                if (key._misspelled is [var (start, length, _), ..])
                    Drop(keys, parent, Encoding.UTF8.GetString(key._json.Slice(start, length)));
            }

            reader.Read();
            Value(ref reader, layout.Element, parent);
        }
    }

    private void Members(ref Utf8JsonReader reader, JsonLayout layout, string parent)
    {
        if (layout.Retired.Length > 0)
            (_retiredParts ??= []).UnionWith(layout.Retired);
        var (start, index) = ((int)reader.TokenStartIndex, -1);
        while (NextName(ref reader))
        {
            index = IndexOf(ref reader, layout.Members, index + 1);
            var member = index >= 0 ? layout.Members[index] : Resolve(reader, layout, start, parent);
            reader.Read();
            if (_usedBlanks is not null && member is { Used: not Blanks.None } && (member.Used & BlankOf(reader)) != Blanks.None)
                _usedBlanks.Add((int)reader.TokenStartIndex);
            Value(ref reader, member?.Layout, member?.NameInCode ?? "");
        }
    }

    /// <summary>Handles a name that the type does not have in this spelling.</summary>
    /// <returns>The member that it stands for; null if its value is not read.</returns>
    private JsonLayout.Member? Resolve(Utf8JsonReader reader, JsonLayout layout, int objectStart, string parent)
    {
        var name = reader.GetString()!;
        var similar = Array.Find(layout.Members, member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (similar is not null && _options.PropertyNameCaseInsensitive)
            return similar;
        if (layout.IsMetadata(name) || IsRetired(layout, parent, name))
            return null;

        // If the object also has the exact name, these are two members.
        if (similar is not null && ReaderAt(objectStart) is var whole && !Seek(ref whole, similar.Name))
        {
            (_misspelled ??= []).Add(((int)reader.TokenStartIndex + 1, reader.ValueSpan.Length, similar.Name));
            return similar;
        }

        if (!layout.KeepsUnknownMembers && reader.Read() && HasValue(reader))
            Drop(layout, parent, name);
        return null;
    }

    private readonly bool HasValue(Utf8JsonReader reader) =>
        _json[..(int)reader.TokenStartIndex].EndsWith(UsedBlanks.Mark) || BlankOf(reader) == Blanks.None;

    private readonly bool IsRetired(JsonLayout layout, string parent, string name)
    {
        var policy = _options.PropertyNamingPolicy;
        return layout.Retired.Any(path => path is [var own] && IsNamed(own))
            || _retiredParts?.Any(path => path is [.., var owner, var last] && owner == parent && IsNamed(last)) == true;

        bool IsNamed(string retired) => retired == name || policy?.ConvertName(retired) == name;
    }

    private void Drop(JsonLayout owner, string parent, string name)
    {
        Dropped ??= new DroppedMember(owner.Info.Type, Printable.Text(PlainText.Shorten(name, MaxNameLength)));
        Dropped.Paths.Add((parent, name));
    }
}
