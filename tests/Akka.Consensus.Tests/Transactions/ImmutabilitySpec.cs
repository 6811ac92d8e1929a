using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Consensus.Objects;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Which types may be used through <c>State</c>.</summary>
public sealed class ImmutabilitySpec
{
    private static readonly Type[] Immutable =
    [
        typeof(int), typeof(string), typeof(decimal?), typeof(Guid), typeof(DateTimeOffset), typeof(DateOnly), typeof(DayOfWeek),
        typeof(Uri), typeof(Version), typeof(TimeZoneInfo), typeof(JsonElement), typeof(IActorRef), typeof(Address), typeof(Phase),
        typeof(IShape), typeof(Captured), typeof(PrivateSetter), typeof(Cached), typeof(Tree), typeof(ReadOnlyMemory<byte>),
    ];

    private static readonly Type[] Mutable =
    [
        typeof(int[]), typeof(List<int>), typeof(IList<int>), typeof(Dictionary<int, int>), typeof(object), typeof(StringBuilder),
        typeof(Settable), typeof(Counting), typeof(Growing), typeof(Leaking), typeof(OpenPhase), typeof(IUnimplemented),
        typeof(ImmutableList<int>.Builder), typeof(Channel<int>), typeof(Memory<byte>), typeof(ArraySegment<int>), typeof(Stream),
        typeof(Adding), typeof(Built), typeof(Reset), typeof(Delegating),
    ];

    private static readonly Type[] Containers =
    [
        typeof(Box<>), typeof(Getters<>), typeof(Wrapping<>), typeof(Maybe<>), typeof(ImmutableArray<>), typeof(ImmutableList<>),
        typeof(IImmutableSet<>), typeof(ImmutableDictionary<,>), typeof(FrozenSet<>), typeof(IReadOnlyList<>), typeof(IEnumerable<>),
        typeof(IReadOnlyDictionary<,>), typeof(IReadOnlySet<>), typeof(ReadOnlyCollection<>), typeof(ValueTuple<,>), typeof(Tuple<,>),
    ];

    private interface IShape
    {
        int Area { get; }
    }

    private interface IUnimplemented;

    [Fact]
    public void Any_nesting_of_immutable_types_should_be_immutable() =>
        Nestings(Immutable).SampleSeeded(type => Assert.Null(Immutability.FindMutablePart(type)), iter: 400);

    [Fact]
    public void One_mutable_part_should_make_any_nesting_mutable() =>
        Nestings(Mutable).SampleSeeded(type => Assert.False(Immutability.Holds(type)), iter: 400);

    [Theory]
    [InlineData(typeof(Box<Settable>), "Settable.Value")]
    [InlineData(typeof(Leaking), "Leaking.Items")]
    [InlineData(typeof(Growing), "Growing._items")]
    [InlineData(typeof(OpenPhase), "Editing.Lines")]
    public void The_mutable_member_should_be_named(Type type, string member) => Assert.Equal(member, Immutability.FindMutablePart(type));

    private static Gen<Type> OneOf(Type[] types) => Gen.Int[0, types.Length - 1].Select(i => types[i]);

    private static Gen<Type> Nestings(Type[] innermost) => Gen.Select(OneOf(innermost), OneOf(Containers).Array[0, 3],
        (inner, containers) => containers.Aggregate(inner, (part, outer) =>
            outer.MakeGenericType(outer.GetGenericArguments() is [_] ? [part] : [typeof(string), part])));

    private sealed record Box<T>(T Value)
    {
        public T[] Computed => [Value];
    }

    private sealed class Getters<T>(T value)
    {
        public T Value { get; } = value;

        public Getters<T> With(T other) => Equals(other, Value) ? this : new(other);
    }

    private sealed class Wrapping<T>(IEnumerable<T> items)
    {
        private readonly List<T> _items = [.. items];

        public IReadOnlyList<T> Items => _items;
    }

    private abstract record Maybe<T>
    {
        internal sealed record Some(T Value) : Maybe<T>;
    }

    private abstract record Phase;

    private sealed record Paid(decimal Amount) : Phase;

    private abstract record OpenPhase;

    private sealed record Editing(List<int> Lines) : OpenPhase;

    private readonly record struct Square(int Area) : IShape;

    private sealed record Tree(ImmutableList<Tree> Children, Tree? Parent);

    private sealed class Captured(int value)
    {
        public int Value => value;
    }

    private sealed class PrivateSetter
    {
        public int Value { get; private set; }

        public static PrivateSetter Of(int value) => new() { Value = value };
    }

    private sealed record Cached(ImmutableArray<int> Items)
    {
        [NonSerialized]
        private int? _sum;

        public int Sum() => _sum ??= Items.Sum();
    }

    private sealed class Settable
    {
        public int Value { get; set; }
    }

    private sealed class Counting(int value)
    {
        public int Next() => ++value;
    }

    private sealed class Growing
    {
        private readonly List<int> _items = [];

        public IReadOnlyList<int> Items => _items;

        public void Add(int item) => _items.Add(item);
    }

    private sealed class Adding
    {
        public int Value { get; private set; }

        public static int operator +(Adding left, int right) => left.Value += right;
    }

    private sealed class Built
    {
        public int Value { get; private set; }

        internal sealed class Builder(Built built)
        {
            public void Set(int value) => built.Value = value;
        }
    }

    private sealed class Reset
    {
        public int Value { get; private set; } = 1;

        public static void All(List<Reset> items) => items.ForEach(item => item.Value = 0);
    }

    private sealed class Delegating(int value)
    {
        public Func<int> Next => () => ++value;
    }

    private sealed class Leaking
    {
        private readonly List<int> _items = [];

        public List<int> Items => _items;
    }
}
