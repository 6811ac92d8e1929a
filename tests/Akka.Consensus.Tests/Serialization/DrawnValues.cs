using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using CsCheck;

namespace Akka.Consensus.Tests.Serialization;

/// <summary>A value with its declared type. Its methods nest it in a further type that JSON keeps.</summary>
internal abstract record Drawn
{
    public const int Nestings = 19;

    /// <summary>Including those that only <c>ExtendedJson</c> can write.</summary>
    public const int AllNestings = Nestings + 5;

    public static Drawn Of<T>(T value) => new Drawn<T>(value);

    public abstract Drawn Nest(int kind);

    public abstract Task VisitAsync(IDrawnVisitor visitor);
}

internal interface IDrawnVisitor
{
    Task VisitAsync<T>(T value);
}

internal sealed record Drawn<T>(T Value) : Drawn
{
    public override Task VisitAsync(IDrawnVisitor visitor) => visitor.VisitAsync(Value);

    public override string ToString() => $"{typeof(T)}";

    public override Drawn Nest(int kind) => kind switch
    {
        0 => Of(new DrawnValues.Positional<T>(Value)),
        1 => Of(new DrawnValues.GetOnly<T>(Value)),
        2 => Of(new DrawnValues.Settable<T> { Value = Value }),
        3 => Of(new DrawnValues.Optional<T> { Value = Value }),
        4 => Of(new DrawnValues.Cached<T>(Value)),
        5 => Of(new DrawnValues.Wrapped<T> { Value = Value }),
        6 => Of(new DrawnValues.Small<T>(Value)),
        7 => Of(new List<T> { Value }),
        8 => Of(new[] { Value }),
        9 => Of(ImmutableArray.Create(Value)),
        10 => Of(ImmutableList.Create(Value)),
        11 => Of<IReadOnlyList<T>>([Value]),
        12 => Of(new[] { Value }.Select(item => item)),
        13 => Of(new Dictionary<string, T>(StringComparer.Ordinal) { ["b"] = Value }),
        14 => Of(ImmutableSortedDictionary<int, T>.Empty.Add(1, Value)),
        15 => Of<IReadOnlyDictionary<string, T>>(new SortedDictionary<string, T> { ["a"] = Value }),
        16 => Of(ImmutableHashSet.Create(Value)),
        17 => Of(KeyValuePair.Create("key", Value)),
        18 => Of(new DrawnValues.Folded<T>(new(StringComparer.OrdinalIgnoreCase) { ["Key"] = Value })),
        19 => Of(ImmutableDictionary<DrawnValues.OrderId, T>.Empty.Add(new(7), Value)),
        20 => Of<IReadOnlyDictionary<string, T>>(new Dictionary<string, T>(StringComparer.OrdinalIgnoreCase) { ["Key"] = Value }),
        21 => Of(ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal).Add("a", Value)),
        22 => Of(new DrawnValues.Either<T>(new DrawnValues.Positional<T>(Value))),
        _ => Of(new DrawnValues.Marked<T>(Value, [])),
    };
}

/// <summary>Draws types and values that JSON keeps, and such that it does not.</summary>
[SuppressMessage("Design", "CA1051:Do not declare visible instance fields", Justification = "Applications do.")]
internal static class DrawnValues
{
    public static readonly IEqualityComparer<string> ByLength =
        EqualityComparer<string>.Create((one, other) => one?.Length == other?.Length, text => text.Length);

    /// <summary>Sound values that System.Text.Json alone cannot write, or does not read back.</summary>
    public static readonly Drawn[] Extended =
    [
        Drawn.Of(new Marked<int>(1, [])), Drawn.Of(new Average([])), Drawn.Of(double.NegativeInfinity), Drawn.Of<float?>(float.NaN),
        Drawn.Of(new Dictionary<OrderId, int> { [new(1)] = 1, [new(2)] = 2 }),
        Drawn.Of<IReadOnlyDictionary<Positional<string>, int>>(new Dictionary<Positional<string>, int> { [new("ö\"\\")] = 1 }),
        Drawn.Of(new SortedDictionary<Ticket, int> { [new(2)] = 2, [new(1)] = 1 }),
        Drawn.Of(new System.Collections.Concurrent.ConcurrentDictionary<Ticket, int> { [new(1)] = 1 }),
        Drawn.Of(new OrderedDictionary<string, int>(StringComparer.InvariantCultureIgnoreCase) { ["b"] = 1, ["A"] = 2 }),
        Drawn.Of(new SortedList<string, int>(StringComparer.Ordinal) { ["b"] = 1, ["A"] = 2 }),
        Drawn.Of<IDictionary<string, int>>(new SortedDictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 }),
        Drawn.Of(ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase)),
        Drawn.Of(new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "a" }),
        Drawn.Of<IReadOnlySet<string>>(new HashSet<string>(StringComparer.InvariantCulture)),
        Drawn.Of(ImmutableSortedSet.Create(StringComparer.Ordinal, "b", "A")),
        Drawn.Of<IImmutableSet<string>>(ImmutableHashSet.Create(StringComparer.OrdinalIgnoreCase, "a")),
        Drawn.Of(new SortedSet<string>(StringComparer.OrdinalIgnoreCase) { "a" }),
        Drawn.Of(new Tender(new Cash(1))), Drawn.Of(new Tender(new Card(1, "2"))), Drawn.Of<Tender?>(new Tender(new Cash(0))),
        Drawn.Of(new Tender[] { 3, new Cash(1) }),
        Drawn.Of(new Extensible { Limit = double.NaN, Others = { ["a"] = JsonElement.Parse("1") } }),
    ];

    public static readonly Drawn[] Kept =
    [
        Drawn.Of(7), Drawn.Of(12.50m), Drawn.Of(0.1), Drawn.Of("\uFFFD ö \U0001F600"), Drawn.Of<string?>(null), Drawn.Of<long?>(3),
        Drawn.Of(DayOfWeek.Friday), Drawn.Of(Guid.AllBitsSet), Drawn.Of(new Uri("urn:a")), Drawn.Of(TimeSpan.MaxValue),
        Drawn.Of(new DateTime(637_000_000_000_000_007, DateTimeKind.Utc)), Drawn.Of(new DateTime(2030, 1, 1, 1, 1, 1, DateTimeKind.Local)),
        Drawn.Of(DateTime.MinValue), Drawn.Of(DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(2))), Drawn.Of(new DateOnly(2030, 1, 1)),
        Drawn.Of(new byte[] { 1, 2 }), Drawn.Of(new Memory<byte>([1, 2, 3])[1..]), Drawn.Of(JsonElement.Parse("""{ "a": [1, 2.0] }""")),
        Drawn.Of<JsonNode>(new JsonObject { ["a"] = 1 }), Drawn.Of(new Positional<object?>(JsonElement.Parse("1"))),
        Drawn.Of(new Positional<object?>(null)), Drawn.Of<Shape>(new Circle(2)), Drawn.Of(new Payment(1)), Drawn.Of(new Constants()),
        Drawn.Of(new Computed([1, 2])), Drawn.Of(new Coded(Code.Of("a"))), Drawn.Of(new Populated { Items = { 1 } }),
        Drawn.Of(new Included().At(3)), Drawn.Of(new Restacked(new([1, 2]))), Drawn.Of(new Queue<int>([1, 2])),
        Drawn.Of<IReadOnlySet<int>>(new HashSet<int> { 1, 2 }),
        Drawn.Of(new SortedSet<int> { 2, 1 }), Drawn.Of<ISet<string>>(new HashSet<string> { "a", "b" }), Drawn.Of(new Version(1, 2)),
        Drawn.Of(Tuple.Create(1, "a")), Drawn.Of(new Node(1, new Node(2, null))), Drawn.Of(new Numbering([new(), new()])),
        Drawn.Of(new Marked<int>(1, [2])), Drawn.Of(new Average([1])), Drawn.Of(new Dictionary<OrderId, int>()), Drawn.Of(new Tender(3)),
        Drawn.Of(new Unbounded(double.PositiveInfinity)),
        Drawn.Of<Animal>(new Dog()), Drawn.Of(new Quantity(1) with { Count = 2 }),
        Drawn.Of<IReadOnlyDictionary<int, Positional<object?>>>(new SortedDictionary<int, Positional<object?>> { [1] = new(null) }),
    ];

    /// <summary>Each with the words of its refusal, and whether its type alone shows the loss.</summary>
    public static readonly (Drawn Value, string Words, bool IsOfType)[] Lost =
    [
        (Drawn.Of(new Price(12.5m)), "struct Price .* read back empty", true),
        (Drawn.Of(new Progress().At(1)), "Progress.Offset is lost", true),
        (Drawn.Of(new Audited().At(1)), "Audited.Offset is lost", true),
        (Drawn.Of(new Route { Stops = { "mill" } }), "Route.Stops is lost", true),
        (Drawn.Of(new Stack<int>([1, 2])), "reverse order|is lost", false),
        (Drawn.Of<IComparable>(1), "abstract type IComparable", true),
        (Drawn.Of(new System.Collections.Concurrent.ConcurrentBag<int>()), "ConcurrentBag.* cannot be read", true),
        (Drawn.Of<IReadOnlySet<string>>(new HashSet<string>(ByLength)), "comparer of", false),
        (Drawn.Of(new Misnamed(1)), "Misnamed has no usable constructor", true),
        (Drawn.Of<Payment>(new Voucher(1, 9)), "Voucher in .* read back as Payment", false),
        (Drawn.Of<Untagged>(new Tagless()), "Tagless in .* read back as Untagged", false),
        (Drawn.Of(new Hidden(1) { Used = ["gift"] }), "Hidden.Used is lost", false),
        (Drawn.Of(new Computed([1]).Charged()), "Computed.Total is lost", false),
        (Drawn.Of(Tuple.Create(new Coded(Code.Of("a")), new Computed([1]).Charged())), "Computed.Total is lost", false),
        (Drawn.Of(new Forgetful(1, 2)), "Forgetful.Second is lost", false),
        (Drawn.Of(new Named { Name = "a" }), "Named.Name is lost", false),
        (Drawn.Of(new Dictionary<string, int>(ByLength)), "comparer of", false),
        (Drawn.Of(ImmutableSortedSet.Create<string>(Comparer<string>.Create(string.CompareOrdinal))), "comparer of", false),
        (Drawn.Of(new Dictionary<Hidden, int> { [new(1) { Used = ["gift"] }] = 1 }), "Hidden.Used is lost", false),
        (Drawn.Of(new Positional<object>(3)), "Int32 in .* raw JSON", false),
        (Drawn.Of(new HashSet<string> { "\U0001F600"[..1], "\U0001F600"[1..] }), "is lost", false),
        (Drawn.Of(new Quantity(1) with { Count = -1 }), "cannot be read", false),
        (Drawn.Of(new Boxes(1, "a") with { Count = -1 }), "cannot be read", false),
        (Drawn.Of(new Renumbered { Id = "a", Former = 1 }), "Numbered.Id is lost", false),
    ];

    public static Gen<Drawn> Nested(Drawn inner, int nestings = Drawn.Nestings) =>
        Gen.Int[0, nestings - 1].Array[0, 3].Select(kinds => kinds.Aggregate(inner, (value, kind) => value.Nest(kind)));

    public sealed record Positional<T>(T Value);

    public readonly record struct OrderId(long Value);

    [JsonConverter(typeof(TicketConverter))]
    [SuppressMessage("Design", "CA1036:Override methods on comparable types", Justification = "Only a dictionary sorts it.")]
    public sealed record Ticket(int Number) : IComparable<Ticket>
    {
        public int CompareTo(Ticket? other) => Number - (other?.Number ?? 0);
    }

    public sealed record Marked<T>(T Value, IReadOnlyList<int> Marks)
    {
        public int First => Marks[0];
    }

    public sealed record Average(IReadOnlyList<int> Marks)
    {
        public double Mean => (double)Marks.Sum() / Marks.Count;
    }

    public sealed record Unbounded([property: JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] double Limit);

    public sealed class Extensible
    {
        public double Limit { get; init; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement> Others { get; init; } = [];
    }

    public sealed record Cash(decimal Amount);

    public sealed record Card(decimal Amount, string Number);

    public union Tender(Cash, Card, int);

    public union Either<T>(Positional<T>, Cash);

    public readonly record struct Small<T>(T Value);

    public sealed class GetOnly<T>(T value)
    {
        public T Value { get; } = value;
    }

    public sealed class Settable<T>
    {
        public required T Value { get; set; }
    }

    public sealed class Optional<T>
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public T? Value { get; init; }
    }

    public sealed class Wrapped<T>
    {
        private T? _content;

        public T? Value { get => _content; set => _content = value; }
    }

    public sealed class Cached<T>(T value)
    {
        [NonSerialized]
        private readonly Guid _instance = Guid.NewGuid();
        private string? _name;

        public T Value => value;

        public string Name => _name ??= typeof(T).Name;

        [JsonIgnore]
        public Guid Trace { get; set; } = Guid.NewGuid();

        public override string ToString() => $"{_instance}";
    }

    public sealed class Folded<T>(Dictionary<string, T> items)
    {
        public Dictionary<string, T> Items { get; } = new(items, StringComparer.OrdinalIgnoreCase);
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    public abstract record Shape;

    public sealed record Circle(int Radius) : Shape;

    [JsonDerivedType(typeof(Tagless))]
    public record Untagged;

    public sealed record Tagless : Untagged;

    public record Payment(long Cash);

    public sealed record Voucher(long Cash, long Amount) : Payment(Cash);

    public sealed record Node(int Number, Node? Next);

    public class Kinds
    {
        public bool IsRefund { get; protected set; }
    }

    public sealed class Constants : Kinds
    {
        public int Version { get; private set; } = 2;

        public bool IsUrgent { get; }

        public IReadOnlyList<string> Errors { get; } = [];

        public List<string> Roles { get; } = ["admin"];
    }

    public sealed class Computed(int[] lines)
    {
        public int[] Lines { get; } = lines;

        public int Total { get; private set; } = lines.Sum();

        public Computed Charged()
        {
            Total++;
            return this;
        }
    }

    public sealed record Coded([property: JsonConverter(typeof(CodeConverter))] Code Code);

    public sealed class Code
    {
        private string _text = "";

        public static Code Of(string text) => new() { _text = text };

        public override string ToString() => _text;
    }

    public sealed class Populated
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<int> Items { get; } = [];
    }

    public sealed class Included
    {
        [JsonInclude]
        public long Offset { get; private set; }

        public Included At(long offset) => new() { Offset = Offset + offset };
    }

    public sealed class Restacked(Stack<int> steps)
    {
        public Stack<int> Steps { get; } = new(steps);
    }

    public sealed class Numbering(Progress[] steps)
    {
        public Progress[] Steps { get; } = [.. steps.Select((_, index) => new Progress().At(index))];
    }

    [JsonDerivedType(typeof(Dog), "dog")]
    public class Animal
    {
        protected Animal()
        {
        }
    }

    public sealed class Dog : Animal;

    public readonly struct Price(decimal amount)
    {
        public readonly decimal Amount = amount;
    }

    public sealed class Progress
    {
        public long Offset { get; private set; }

        public Progress At(long offset) => new() { Offset = Offset + offset };
    }

    [AttributeUsage(AttributeTargets.Property)]
    public sealed class AuditIgnoreAttribute : Attribute;

    public sealed class Audited
    {
        [AuditIgnore]
        [System.Xml.Serialization.XmlIgnore]
        [Newtonsoft.Json.JsonIgnore]
        public long Offset { get; private set; }

        public Audited At(long offset) => new() { Offset = Offset + offset };
    }

    public sealed class Route
    {
        public List<string> Stops { get; } = [];
    }

    public sealed class Misnamed(int number)
    {
        public int Count => number;
    }

    public sealed record Hidden(int Count)
    {
        internal ImmutableHashSet<string> Used { get; init; } = [];
    }

    public sealed class Forgetful
    {
        [JsonConstructor]
        public Forgetful(int first) => First = first;

        public Forgetful(int first, int second) => (First, Second) = (first, second);

        public int First { get; }

        public int Second { get; }
    }

    public sealed class Named : List<int>
    {
        public string? Name { get; init; }
    }

    public record Quantity(int Count)
    {
        public int Count { get; init; } = Count >= 0 ? Count : throw new ArgumentOutOfRangeException(nameof(Count));
    }

    public sealed record Boxes(int Count, string Label) : Quantity(Count);

    public class Numbered
    {
        public int Id { get; set; }
    }

    public sealed class Renumbered : Numbered
    {
        public new string? Id { get; set; }

        [JsonIgnore]
        public int Former { get => base.Id; set => base.Id = value; }
    }

    private sealed class TicketConverter : JsonConverter<Ticket>
    {
        public override Ticket Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetInt32());

        public override void Write(Utf8JsonWriter writer, Ticket value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Number);
    }

    private sealed class CodeConverter : JsonConverter<Code>
    {
        public override Code Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Code.Of(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) => writer.WriteStringValue($"{value}");
    }
}
