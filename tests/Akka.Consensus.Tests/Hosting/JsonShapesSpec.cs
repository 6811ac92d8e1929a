using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Serialization;
using Microsoft.Extensions.Hosting;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Values that System.Text.Json does not read back as they were written.</summary>
public sealed class JsonShapesSpec : TestBed
{
    private static readonly (IData Value, string Reason)[] Altered =
    [
        (new WithField { Count = 3 }, "Count is lost"),
        (new WithHiddenSetter { Count = 3 }, "Count is lost"),
        (new Move((1, 2)), "To is lost"),
        (new Weigh(new Grams(3)), "Weight"),
        (new Ship(new Express("Oslo")), "the Express in Ship.By is read back as Delivery"),
        (Sealed.Of(3), "_count is lost"),
        (new Undo(new Stack<int>([1, 2])), "Undo.Steps differs"),
    ];

    private static readonly IData[] Kept =
    [
        new Ship(new Delivery("Oslo")),
        new Annotate(JsonElement.Parse("""{ "a": 1 }""")),
        new Annotate(null),
        new Annotate(3),
        new Annotate(new Dictionary<string, object> { ["source"] = "web", ["by"] = new Delivery("Oslo") }),
        new Pick(ImmutableArray.Create(1, 2)),
        new Pick(new OwnList([1, 2])),
        new Attach(JsonValue.Create(3), ActorRefs.Nobody),
        new Measure(1.25),
        new Route([.. Enumerable.Range(0, 40).Select(Place (i) => i % 2 == 0 ? new Port([i]) : new Depot([i]))]),
    ];

    private IHost? _host;
    private IActorRef _entity = null!;

    public interface IData;

    [Fact]
    public async Task A_transaction_should_refuse_an_altered_operation()
    {
        await StartAsync();

        foreach (var (value, reason) in Altered)
        {
            Assert.Matches(reason, (await Assert.ThrowsAsync<ArgumentException>(() => Begin(value).ExecuteAsync(Patience))).Message);
            Assert.Matches(reason, (await Assert.ThrowsAsync<ArgumentException>(() => Begin(value).CommitAsync(Patience))).Message);
        }
    }

    [Fact]
    public async Task TryChange_should_refuse_an_altered_operation()
    {
        await StartAsync();

        foreach (var (value, reason) in Altered)
            Assert.Matches(reason, await _entity.Ask<string>(value, Patience));
        Assert.Equal("1 applied", await _entity.Ask<string>(Kept[0], Patience));
    }

    [Fact]
    public async Task An_altered_result_should_abort_its_transaction()
    {
        await StartAsync();

        foreach (var (index, (_, reason)) in Altered.Index())
            Assert.Matches(reason, Assert.IsType<Aborted>(await Begin(new Fetch(index)).ExecuteAsync(Patience)).Reason);
    }

    [Fact]
    public async Task A_harmless_or_intended_difference_should_be_accepted()
    {
        await StartAsync();

        foreach (var value in Kept)
            await AssertAcceptedAsync(value);
    }

    [Fact]
    public async Task Only_ExecuteAsync_should_refuse_the_loss_of_what_may_be_a_cache()
    {
        await StartAsync();
        var cached = new Cached([4, 6]);
        cached.Sum();

        await Assert.ThrowsAsync<ArgumentException>(() => Begin(cached).ExecuteAsync(Patience));

        Assert.IsType<Committed>(await Begin(cached).CommitAsync(Patience));
        Assert.EndsWith("applied", await _entity.Ask<string>(cached, Patience), StringComparison.Ordinal);
        var both = Begin(cached);
        both.Enlist(_host!.System().ActorOf(Props.Empty), Altered[0].Value);
        await Assert.ThrowsAsync<ArgumentException>(() => both.CommitAsync(Patience));
    }

    [Fact]
    public async Task The_setting_should_turn_the_refusals_off()
    {
        await StartAsync(akka => akka.WithJsonSerializer<IData>(7001)
            .AddHocon("akka.consensus.transactions.refuse-dropped-data = off", HoconAddMode.Prepend));

        foreach (var (value, _) in Altered)
            await AssertAcceptedAsync(value);
    }

    [Fact]
    public async Task With_another_serializer_only_ExecuteAsync_should_refuse_a_changed_class()
    {
        await StartAsync(akka => akka.WithCustomSerializer("own", [typeof(IData)], system => new OwnSerializer(system)));
        var express = new Ship(new Express("Oslo"));

        await Assert.ThrowsAsync<ArgumentException>(() => Begin(express).ExecuteAsync(Patience));

        Assert.IsType<Committed>(await Begin(express).CommitAsync(Patience));
        Assert.EndsWith("applied", await _entity.Ask<string>(express, Patience), StringComparison.Ordinal);
        foreach (var value in new IData[] { new Annotate(3), new FormerShip(new Delivery("Oslo")) })
            await AssertAcceptedAsync(value);
    }

    [Fact]
    public async Task The_start_should_name_the_types_that_cannot_work_and_no_others()
    {
        var host = await StartMemberAsync(akka => akka.WithJsonSerializer<IData>(7001));

        var named = GetType().GetNestedTypes().Where(type => host.Problems().Any(w => w.StartsWith($"{type} ", StringComparison.Ordinal)));

        Assert.Equal("Annotate Box`1 Misnamed Move Nest Undo Weigh WithField WithHiddenSetter WithoutSetter",
            string.Join(' ', named.Select(type => type.Name).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void A_derived_type_should_be_named_if_the_options_reject_its_discriminator()
    {
        Assert.Null(JsonTypeCheck.FindProblem(typeof(Port), JsonSerializerOptions.Default));
        Assert.Null(JsonTypeCheck.FindProblem(typeof(Route), JsonSerializerOptions.Strict));
        Assert.Matches("only as a member", JsonTypeCheck.FindProblem(typeof(Port), JsonSerializerOptions.Strict));
        Assert.Matches("only as a member", JsonTypeCheck.FindProblem(typeof(Port), new() { ReferenceHandler = ReferenceHandler.Preserve }));
    }

    private async Task AssertAcceptedAsync(IData value)
    {
        Assert.IsType<Committed>(await Begin(value).ExecuteAsync(Patience));
        Assert.IsType<Committed>(await Begin(value).CommitAsync(Patience));
        Assert.EndsWith("applied", await _entity.Ask<string>(value, Patience), StringComparison.Ordinal);
    }

    private async Task StartAsync(Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder>? serializer = null)
    {
        _host = TestHost.Create(akka => (serializer?.Invoke(akka) ?? akka.WithJsonSerializer<IData>(7001)).WithConsensusForDevelopment());
        await StartHostAsync(_host);
        _entity = _host.System().ActorOf(Props.Create<Counter>());
    }

    private IAtomicTransaction Begin(IData operation)
    {
        var transaction = AtomicCommit.Get(_host!.System()).Begin();
        transaction.Enlist(_entity, operation);
        return transaction;
    }

    public sealed class WithField : IData
    {
#pragma warning disable CA1051 // The public field is the mistake under test.
        public int Count;
#pragma warning restore CA1051
    }

    public sealed class WithHiddenSetter : IData
    {
        public int Count { get; internal set; }
    }

    public sealed class Sealed : IData
    {
        private readonly int _count;

        public Sealed()
        {
        }

        private Sealed(int count) => _count = count;

        public static Sealed Of(int count) => new(count);

        public int Count() => _count;
    }

    public sealed class Cached(int[] lines) : IData
    {
        private Delivery? _label;
        private int? _sum;

        public int[] Lines { get; } = lines;

        public (int, Delivery) Sum() => (_sum ??= Lines.Sum(), _label ??= new("Oslo"));
    }

    public sealed class WithoutSetter : IData
    {
        public List<int> Counts { get; } = [];
    }

    public sealed class Misnamed(int number) : IData
    {
        public int Count => number;
    }

    public readonly struct Grams(int value)
    {
        public int Value => value;
    }

    public record Delivery(string City);

    public sealed record Express(string City) : Delivery(City);

    [JsonDerivedType(typeof(Port), "port")]
    [JsonDerivedType(typeof(Depot), "depot")]
    public abstract record Place;

    public sealed record Port(int[] Gates) : Place;

    public sealed record Depot(int[] Gates) : Place;

    public sealed record Route(ImmutableHashSet<Place> Stops, Route? Back = null) : IData
    {
        public int Length { get; } = Stops.Count;

        [JsonIgnore]
        public object? Cache { get; private set; }
    }

    public sealed record Ship(Delivery By) : IData;

    public sealed record FormerShip(Delivery By) : IData;

    public sealed record Move((int X, int Y) To) : IData;

    public sealed record Weigh(Grams? Weight) : IData;

    public sealed record Annotate(object? Note) : IData;

    public sealed record Undo(Stack<int> Steps) : IData;

    public sealed record Pick(IEnumerable<int> Shelves) : IData;

    public sealed record Attach(JsonNode Node, IActorRef ReplyTo, Address? From = null, TransactionId? Id = null) : IData;

    public sealed record Measure([property: JsonConverter(typeof(Rounding))] double Length) : IData;

    public sealed record Nest(List<IData> Parts) : IData;

    public sealed record Box<T>(T Value) : IData;

    public sealed record Fetch(int Index) : IData;

    private sealed class OwnList(List<int> items) : IEnumerable<int>
    {
        public IEnumerator<int> GetEnumerator() => items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    private sealed class Rounding : JsonConverter<double>
    {
        public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetDouble();

        public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(Math.Round(value));
    }

    private sealed class OwnSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 7001;

        public override bool IncludeManifest => true;

        public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj);

        public override object FromBinary(byte[] bytes, Type type) =>
            JsonSerializer.Deserialize(bytes, type == typeof(FormerShip) ? typeof(Ship) : type)!;
    }

    private sealed class Counter() : TransactionalActor<int>(0)
    {
        public override string PersistenceId => "counter";

        protected override IEnumerable<string> KeysOf(object operation) => [];

        protected override Vote Check(int state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override int Apply(int state, object operation) => state + 1;

        protected override object? ResultOf(int state, object operation) => operation is Fetch(var index) ? Altered[index].Value : null;

        protected override void OnMessage(object message)
        {
            var sender = Sender;
            if (!TryChange(message, () => sender.Tell($"{State} applied"), out var reason))
                sender.Tell(reason!);
        }
    }
}
