using System.Collections;
using System.Collections.Immutable;
using System.Runtime.Serialization;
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
        (new Move((1, 2)), "Move.To is read back empty"),
        (new Weigh(new Grams(3)), "Weight"),
        (new Ship(new Express("Oslo")), "The Express in Ship.By is read back as Delivery"),
        (Sealed.Of(3), "_count is lost"),
        (new Undo(new Stack<int>([1, 2])), "stack in Undo.Steps"),
        (new Annotate(3), "Annotate.Note is read back as raw JSON"),
        (new Label(new(Serialization.DrawnValues.ByLength)), "comparer of Label.Tags"),
        (Cached.Filled([4, 6]), "is lost"),
        (new WithoutSetter(), "WithoutSetter.Counts is lost"),
    ];

    private static readonly IData[] Kept =
    [
        new Ship(new Delivery("Oslo")),
        new Annotate(JsonElement.Parse("""{ "a": 1 }""")),
        new Annotate(null),
        new Cached([4, 6]),
        new Label(new(StringComparer.Ordinal) { "a" }),
        new Label(new(StringComparer.OrdinalIgnoreCase) { "a" }),
        new Settle(new Port([1]), ImmutableDictionary<Grade, double>.Empty.Add(new(1), double.PositiveInfinity)),
        new Settle(new Depot([1]), []),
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
    public async Task A_message_or_an_event_should_be_refused_like_an_operation()
    {
        await StartAsync();
        var serialization = _host!.System().Serialization;

        foreach (var (value, reason) in Altered)
        {
            Assert.Matches(reason, Assert.Throws<SerializationException>(() => serialization.Serialize(value)).Message);
            Assert.Matches(reason, await _entity.Ask<string>(new Store(value), Patience));
        }

        foreach (var value in Kept)
            Assert.Equal("stored", await _entity.Ask<string>(new Store(value), Patience));
    }

    [Fact]
    public async Task A_type_that_can_never_be_stored_should_fail_the_start_of_a_test()
    {
        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(
            () => StartAsync(akka => akka.WithJsonSerializer<IData>(7001)));

        Assert.Equal([nameof(Move), nameof(Undo), nameof(Weigh), nameof(WithField), nameof(WithHiddenSetter), nameof(WithoutSetter)],
            refusal.Message.Split(Environment.NewLine).Skip(1).Select(line => line.Split(' ')[0]));
    }

    [Fact]
    public async Task A_deployment_should_start_with_such_a_type_and_log_it()
    {
        var log = new RecordedLog();
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Production" });
        builder.Services.AddAkka("shop", akka => akka.WithActors((system, _) => log.Events.Listen(system)).WithJsonSerializer<IData>(7001));
        using var host = builder.Build();

        await host.StartAsync();

        Assert.Contains(log.Lines(line => line is Event.Error), line => line.Contains("WithField.Count is lost", StringComparison.Ordinal));
        Assert.Throws<SerializationException>(() => host.System().Serialization.Serialize(new WithField()));
        await host.StopAsync();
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
    public async Task With_another_serializer_each_call_should_refuse_a_changed_class()
    {
        await StartAsync(akka => akka.WithCustomSerializer("own", [typeof(IData)], system => new OwnSerializer(system)));
        var express = new Ship(new Express("Oslo"));

        await Assert.ThrowsAsync<ArgumentException>(() => Begin(express).ExecuteAsync(Patience));
        await Assert.ThrowsAsync<ArgumentException>(() => Begin(express).CommitAsync(Patience));
        Assert.Matches("Express", await _entity.Ask<string>(express, Patience));
        Assert.Matches("Express", await _entity.Ask<string>(new Store(express), Patience));

        foreach (var value in new IData[] { new Measure(1.25), new FormerShip(new Delivery("Oslo")) })
        {
            await AssertAcceptedAsync(value);
            Assert.Equal("stored", await _entity.Ask<string>(new Store(value), Patience));
        }
    }

    private async Task AssertAcceptedAsync(IData value)
    {
        Assert.IsType<Committed>(await Begin(value).ExecuteAsync(Patience));
        Assert.IsType<Committed>(await Begin(value).CommitAsync(Patience));
        Assert.EndsWith("applied", await _entity.Ask<string>(value, Patience), StringComparison.Ordinal);
    }

    private async Task StartAsync(Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder>? serializer = null)
    {
        // In a test's environment, WithJsonSerializer would refuse some of these types at the start.
        serializer ??= akka => akka.WithCustomSerializer("data", [typeof(IData)],
            system => new MarkedJsonSerializer(system, 7001, new(typeof(IData), []), JsonSerializerOptions.Default));
        _host = TestHost.Create(akka => serializer(akka).WithConsensusForDevelopment());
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

        public static Cached Filled(int[] lines) => new(lines) { _sum = lines.Sum(), _label = new("Oslo") };

        public (int, Delivery) Sum() => (_sum ??= Lines.Sum(), _label ??= new("Oslo"));
    }

    public sealed class WithoutSetter : IData
    {
        public List<int> Counts { get; } = [];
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

    public sealed record Label(HashSet<string> Tags) : IData;

    public readonly record struct Grade(int Value);

    public union Stop(Port, Depot);

    public sealed record Settle(Stop At, ImmutableDictionary<Grade, double> Limits) : IData
    {
        public double Lowest => Limits.Values.Min();
    }

    public sealed record Fetch(int Index) : IData;

    private sealed record Store(IData Event);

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

        protected override int ApplyFormerEvent(int state, object stored) => state;

        protected override void OnMessage(object message)
        {
            var sender = Sender;
            if (message is Store(var stored))
                RunCommand(turn => sender.Tell(Record.Exception(() => turn.Persist(stored, _ => { }))?.Message ?? "stored"));
            else if (!TryChange(message, () => sender.Tell($"{State} applied"), out var reason))
                sender.Tell(reason!);
        }
    }
}
