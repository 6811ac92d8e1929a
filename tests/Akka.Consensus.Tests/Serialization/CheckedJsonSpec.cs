using System.Collections.Immutable;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Serialization;
using CsCheck;
using Xunit;
using static Akka.Consensus.Tests.Serialization.DrawnValues;

namespace Akka.Consensus.Tests.Serialization;

/// <summary>A value comes back equal or is refused, wherever the library writes it as JSON.</summary>
public sealed partial class CheckedJsonSpec
{
    private static readonly JsonSerializerOptions WithFields = new() { IncludeFields = true };
    private static readonly CheckedJson Messages = new(JsonSerializerOptions.Default);

    public enum Use
    {
        MapValue,
        Command,
        Answer,
        State,
        Message,
    }

    public static TheoryData<Use> Uses => [.. Enum.GetValues<Use>()];

    [Theory]
    [MemberData(nameof(Uses))]
    public async Task A_sound_value_should_never_be_refused(Use use)
    {
        foreach (var kept in Kept)
            await kept.VisitAsync(new Writing(use));
        await AnyOf(Kept).SelectMany(kept => Nested(kept)).SampleSeededAsync(drawn => drawn.VisitAsync(new Writing(use)), iter: 100);
    }

    [Theory]
    [InlineData(Use.MapValue)]
    [InlineData(Use.Answer)]
    [InlineData(Use.State)]
    [InlineData(Use.Message)]
    public async Task A_sound_value_that_plain_JSON_cannot_keep_should_never_be_refused(Use use)
    {
        foreach (var extended in Extended)
            await extended.VisitAsync(new Writing(use, isPlain: false));
        await AnyOf([.. Kept, .. Extended]).SelectMany(sound => Nested(sound, Drawn.AllNestings))
            .SampleSeededAsync(drawn => drawn.VisitAsync(new Writing(use, isPlain: false)), iter: 150);
    }

    [Theory]
    [MemberData(nameof(Uses))]
    public async Task A_lossy_value_should_always_be_refused_with_its_member(Use use)
    {
        foreach (var (value, words, _) in Lost)
            await AssertRefusedAsync(value, words);
        await AnyOf(Lost).SelectMany(lost => Nested(lost.Value, Drawn.AllNestings).Select(drawn => (drawn, lost.Words)))
            .SampleSeededAsync(each => AssertRefusedAsync(each.drawn, each.Words), iter: 100);

        async Task AssertRefusedAsync(Drawn value, string words) => Assert.Matches(words,
            (await Record.ExceptionAsync(() => value.VisitAsync(new Writing(use, isPlain: false))))?.Message ?? $"{value} passed");
    }

    [Fact]
    public async Task A_lossy_type_should_be_refused_before_any_value_shows_it()
    {
        foreach (var (value, words, _) in Lost.Where(lost => lost.IsOfType))
            Assert.Matches(words, (await Record.ExceptionAsync(() => value.VisitAsync(new WritingNothing())))?.Message);
    }

    [Fact]
    public void A_type_that_is_proven_sound_should_not_be_read_back()
    {
        var json = new CheckedJson(WithFields);
        var value = new Counted((1, 2.5m), [new Payment(1)], ImmutableDictionary<string, Shape>.Empty.Add("a", new Circle(1)));
        Assert.Null(json.FindProblem(typeof(Counted)));
        var created = Counted.Created;

        json.Write(value, out var ofValue);
        json.WriteState(value, out var ofState);

        Assert.Equal((null, null, created), (ofValue, ofState, Counted.Created));
    }

    [Fact]
    public void Options_that_drop_data_should_be_noticed()
    {
        var withoutNulls = new JsonSerializerOptions { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

        Assert.Contains("Titled.Title", LossOf(new Titled { Title = null }, withoutNulls), StringComparison.Ordinal);
        Assert.NotNull(LossOf(new Dictionary<string, int> { ["Key"] = 1 }, new() { DictionaryKeyPolicy = JsonNamingPolicy.CamelCase }));
        Assert.Contains("cannot be read", LossOf(new Circle(1), JsonSerializerOptions.Strict), StringComparison.Ordinal);
        Assert.Null(LossOf(new Titled(), withoutNulls));
        Assert.Null(LossOf(new Circle(1), JsonSerializerOptions.Web));
    }

    [Fact]
    public void A_generated_contract_should_be_judged_like_a_reflected_one()
    {
        Assert.Null(LossOf(new Positional<Small<int>>(new(1)), Contracts.Default.Options));
        Assert.Contains("Price", LossOf(new Price(1), Contracts.Default.Options), StringComparison.Ordinal);
    }

    [Fact]
    public void A_null_of_raw_JSON_and_the_subscribers_of_an_event_should_matter_only_in_a_state()
    {
        var observed = new Observed();
        observed.Changed += (_, _) => { };
        var fields = new Dictionary<string, object> { ["note"] = JsonElement.Parse("null") };

        Assert.Equal((null, null), (LossOf(observed, WithFields), LossOf(fields, WithFields)));
        Assert.Matches("Observed.Changed", Assert.Throws<InvalidOperationException>(() => Save(observed)).Message);
    }

    [Fact]
    public void A_state_should_be_free_to_share_an_object_that_has_only_getters()
    {
        var shared = new Currency("eur");

        Assert.Equal("""[{"Code":"eur"},{"Code":"eur"}]"""u8.ToArray(), Save(new[] { shared, shared }).ToArray());
    }

    [Fact]
    public void A_refusal_should_not_ask_for_a_setter_that_exists()
    {
        var withoutNulls = new JsonSerializerOptions { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };
        var sorted = new Positional<IDictionary<int, int>>(new SortedDictionary<int, int>());
        static object? WithoutNull(object read) => new Titled { Title = ((Titled)read).Title ?? "none" };

        Assert.Matches("Titled.Title .* initializer", LossOf(new Titled { Title = null }, withoutNulls));
        Assert.Matches("Title .* initializer", ReadBack.FindLoss(new Titled { Title = null }, new Titled(), WithoutNull));
        Assert.Matches("SortedDictionary.* exact type", Assert.Throws<InvalidOperationException>(() => Save(sorted)).Message);
    }

    [Fact]
    public async Task The_caller_should_learn_whether_a_command_with_a_lossy_answer_was_applied()
    {
        var (byType, byValue) = (new Loopback(new Answering<Price>(new(1))), new Loopback(new Answering<Payment>(new Voucher(1, 9))));

        await Assert.ThrowsAsync<NotSupportedException>(() => byType.Get<int, Price>("a").ApplyAsync(1));
        var late = await Assert.ThrowsAsync<InvalidOperationException>(() => byValue.Get<int, Payment>("a").ApplyAsync(1));

        Assert.Contains("has applied the command", late.Message, StringComparison.Ordinal);
        Assert.Equal(("0", "1"), (byType.State, byValue.State));

        // A client of an earlier release sends it anyway, and the voters of that release keep its effect.
        var answer = await byType.ApplyAsync("a", "1"u8.ToArray());
        Assert.Equal("1", byType.State);
        Assert.ThrowsAny<JsonException>(() => JsonSerializer.Deserialize<Price>(answer.Span));
    }

    [Fact]
    public async Task An_answer_that_is_declared_as_object_should_be_read_as_its_own_type() =>
        Assert.Equal(new Payment(1), await new Loopback(new Answering<object>(new Payment(1))).Get<int, Payment>("a").ApplyAsync(1));

    [Fact]
    public void Only_a_state_should_be_refused_for_what_later_changes_would_show()
    {
        var shared = new Settable<int> { Value = 1 };

        AssertOnlyStateIsRefused(new[] { shared, shared }, "identity");
        AssertOnlyStateIsRefused(new Positional<ICollection<int>>(new HashSet<int> { 1 }), "Value");
        AssertOnlyStateIsRefused("a\U0001F600"[..2], "not valid UTF-16");
        AssertOnlyStateIsRefused<object>(1, "raw JSON");

        static void AssertOnlyStateIsRefused<T>(T value, string words)
        {
            StateMachineJson.Instance.Write(value);
            Assert.Matches(words, Assert.Throws<InvalidOperationException>(() => Save(value)).Message);
        }
    }

    [Fact]
    public void A_state_should_share_a_collection_only_if_no_reference_can_change_it()
    {
        var (list, array, bytes) = (new List<int> { 1 }, new[] { 1 }, new byte[] { 1 });
        IReadOnlyList<int> view = list;
        Action[] changeable =
        [
            () => Save(new Dictionary<string, List<int>> { ["guest"] = list, ["ada"] = list }), () => Save((array, array)),
            () => Save((bytes, bytes)), () => Save((view, view, list)), () => Save((list, view, view)),
        ];

        Assert.All(changeable, save => Assert.Matches("identity.* own copy", Assert.Throws<InvalidOperationException>(save).Message));
        Assert.Equal("[[1],[1]]"u8.ToArray(), Save(new List<IReadOnlyList<int>> { view, view }).ToArray());
        Assert.Equal("[[],[]]"u8.ToArray(), Save(new int[][] { [], [] }).ToArray());
    }

    [Fact]
    public void Another_serializer_should_exempt_only_what_a_known_attribute_excludes()
    {
        var (noted, excluded) = (new Noted { Count = 1 }, new Noted { Cache = 1 });

        Assert.Matches("Count is lost", ReadBack.FindLoss(noted, new Noted(), again: read => read));
        Assert.Null(ReadBack.FindLoss(excluded, new Noted(), again: read => read));
    }

    [Fact]
    public void A_large_state_should_be_checked_at_each_save()
    {
        IReplicatedStateMachine machine = new Hiding();
        machine.Save();

        machine.Apply("\"gift\""u8.ToArray());

        Assert.Matches("Hidden.Used", Assert.Throws<InvalidOperationException>(() => machine.Save()).Message);
    }

    private static Gen<T> AnyOf<T>(T[] items) => Gen.Int[0, items.Length - 1].Select(index => items[index]);

    private static string? LossOf(object value, JsonSerializerOptions options)
    {
        new CheckedJson(options).Write(value, out var loss);
        return loss;
    }

    private static ReadOnlyMemory<byte> Save<T>(T state) => ((IReplicatedStateMachine)new Holding<T>(state)).Save();

    public class RecordingMap : DispatchProxy
    {
        public ReadOnlyMemory<byte> Written { get; private set; }

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            Written = args!.OfType<ReadOnlyMemory<byte>>().Single();
            return Task.FromResult(1L);
        }
    }

    private sealed record Counted((int, decimal) Pair, IReadOnlyList<Payment> Payments, ImmutableDictionary<string, Shape> Shapes)
    {
        public static int Created { get; private set; }

        [JsonIgnore]
        public int Number { get; } = ++Created;
    }

    [JsonSerializable(typeof(object))]
    [JsonSerializable(typeof(Positional<Small<int>>))]
    [JsonSerializable(typeof(Price))]
    private sealed partial class Contracts : JsonSerializerContext;

    private sealed class Observed
    {
        public event EventHandler? Changed;

        public void Raise() => Changed?.Invoke(this, EventArgs.Empty);
    }

    private sealed class Currency(string code)
    {
        public string Code { get; private set; } = code;
    }

    private sealed class Noted
    {
        [AuditIgnore]
        public int Count { get; init; }

        [Newtonsoft.Json.JsonIgnore]
        public int Cache { get; init; }
    }

    private sealed record Titled
    {
        public string? Title { get; init; } = "none";
    }

    private sealed class Writing(Use use, bool isPlain = true) : IDrawnVisitor
    {
        public async Task VisitAsync<T>(T value)
        {
            switch (use)
            {
                case Use.MapValue:
                    var map = DispatchProxy.Create<IReplicatedMap, RecordingMap>();
                    await new TypedMap<T>(map).PutAsync("key", value);
                    AssertBytes(((RecordingMap)map).Written);
                    break;
                case Use.Command:
                    await new Loopback(new Holding<T>(default!)).Get<T, int>("a").ApplyAsync(value);
                    break;
                case Use.Answer:
                    await new Loopback(new Answering<T>(value)).Get<int, T>("a").QueryAsync(1);
                    break;
                case Use.State:
                    AssertBytes(Save(value));
                    StateMachineJson.Digest<T>(Save(value));
                    break;
                default:
                    // An operation also gets the comparison that the application's own serializers get.
                    var message = new Positional<T>(value);
                    var bytes = Messages.Write(message, out var loss);
                    if ((loss ?? ReadBack.FindLoss(message, Again(message), Again)) is { } found)
                        throw new ArgumentException(found);
                    Assert.Equal(Unmarked(bytes), Messages.WriteUnchecked(message));
                    if (isPlain)
                        Assert.Equal(JsonSerializer.SerializeToUtf8Bytes(message), Unmarked(bytes));
                    break;
            }

            // A quote inside a text is escaped, so this finds only the marks of used blank values.
            static byte[] Unmarked(ReadOnlySpan<byte> json) =>
                Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(json).Replace("\":  ", "\":", StringComparison.Ordinal));

            static object? Again(object read) => Messages.Read<Positional<T>>(Messages.WriteUnchecked(read), out _);

            // Digests and earlier releases depend on the plain bytes.
            void AssertBytes(ReadOnlyMemory<byte> written)
            {
                Assert.Null(StateMachineJson.FindDropped<T>(written));
                if (isPlain)
                    Assert.Equal(JsonSerializer.SerializeToUtf8Bytes(value, WithFields), Unmarked(written.Span));
            }
        }
    }

    private sealed class WritingNothing : IDrawnVisitor
    {
        public Task VisitAsync<T>(T value) => new Writing(Use.MapValue).VisitAsync(new List<T>());
    }

    private sealed class Holding<T>(T initial) : ReplicatedStateMachine<T, T, int>(initial)
    {
        protected override (T, int) Apply(T state, T command) => (command, 0);
    }

    private sealed class Answering<T>(T answer) : ReplicatedStateMachine<int, int, T>(0)
    {
        protected override (int, T) Apply(int state, int command) => (state + command, answer);
    }

    private sealed class Hiding() : ReplicatedStateMachine<(Hidden Till, string Text), string, int>((new(0), new('x', 5 << 20)))
    {
        protected override ((Hidden Till, string Text) State, int Answer) Apply((Hidden Till, string Text) state, string command) =>
            ((state.Till with { Used = [command] }, state.Text), 0);
    }

    private sealed class Loopback(IReplicatedStateMachine machine) : IReplicatedStateMachines
    {
        public CausalToken Seen => default;

        public string State => System.Text.Encoding.UTF8.GetString(machine.Save().Span);

        public StateMachineClient<TCommand, TAnswer> Get<TCommand, TAnswer>(string name, IStateMachineSerializer? serializer = null) =>
            new(this, name, serializer);

        public IReplicatedStateMachines WithVersion(int version) => this;

        public Task<ReadOnlyMemory<byte>> ApplyAsync(string name, ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) => Task.FromResult(machine.Apply(command));

        public Task<ReadOnlyMemory<byte>> QueryAsync(string name, ReadOnlyMemory<byte> query, Consistency consistency = default,
            TimeSpan? timeout = null, CancellationToken cancellationToken = default) => Task.FromResult(machine.Query(query));
    }
}
