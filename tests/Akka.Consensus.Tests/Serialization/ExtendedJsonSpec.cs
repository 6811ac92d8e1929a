using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Xunit;
using static Akka.Consensus.Tests.Serialization.DrawnValues;

namespace Akka.Consensus.Tests.Serialization;

/// <summary>The stored forms of the values that plain JSON cannot keep, and what they mean beside a release that lacks them.</summary>
public sealed class ExtendedJsonSpec
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    [Fact]
    public void The_forms_should_never_change_and_never_be_misread_as_plain_JSON()
    {
        AssertForm(double.PositiveInfinity, "\"Infinity\"");
        AssertForm(new Dictionary<OrderId, int> { [new(7)] = 1 }, """{"{\"Value\":7}":1}""");
        AssertForm(new Dictionary<Ticket, int> { [new(7)] = 1 }, """{"7":1}""");
        AssertForm(new Dictionary<string, string>(AnyCase) { ["a"] = "b" }, """["OrdinalIgnoreCase",{"a":"b"}]""");
        AssertForm(ImmutableSortedSet.Create(StringComparer.Ordinal, "a", "B"), """{"SortedOrdinal":["B","a"]}""");
        AssertForm(new Tender(new Cash(1)), """{"Cash":{"Amount":1}}""");
        AssertForm(new Either<int>(new Positional<int>(1)), """{"Positional(Int32)":{"Value":1}}""");

        static void AssertForm<T>(T value, string json)
        {
            Assert.Equal(json, Write(value));
            Assert.Equal(json, Write(StateMachineJson.Restore<T>(Bytes(json))));
            Assert.True(Record.Exception(() => JsonSerializer.Deserialize<T>(json)) is JsonException or NotSupportedException);
        }
    }

    [Fact]
    public void A_failing_computed_property_should_leave_JSON_that_any_release_reads()
    {
        Assert.Equal("""{"Value":1,"Marks":[]}""", Write(new Marked<int>(1, [])));
        Assert.Empty(JsonSerializer.Deserialize<Average>(Write(new Average([])))!.Marks);
    }

    [Fact]
    public void A_member_that_is_dropped_inside_such_a_form_should_be_noticed()
    {
        Assert.Equal("Id", Dropped<Dictionary<OrderId, int>>("""{"{\"Id\":7}":1}"""));
        Assert.Equal("value", Dropped<Dictionary<OrderId, int>>("""{"{\"value\":7}":1}"""));
        Assert.Equal("Tip", Dropped<Dictionary<string, Cash>>("""["OrdinalIgnoreCase",{"a":{"Tip":1}}]"""));
        Assert.Equal("Tip", Dropped<Tender>("""{"Cash":{"Tip":1}}"""));
        Assert.Throws<JsonException>(() => StateMachineJson.Restore<Tender>(Bytes("""{"Gift":{}}""")));

        static string? Dropped<T>(string json) => StateMachineJson.FindDropped<T>(Bytes(json))?.Name;
    }

    [Theory]
    [InlineData("""{"Orders":{"{\"Value\":1}":1,"{\"Value\":2}":2}}""", """{"Orders":{"{\"Value\":2}":2,"{\"Value\":1}":1}}""", true)]
    [InlineData("""{"Orders":{"{\"Value\":1}":1,"{\"Value\":2}":2}}""", """{"Orders":{"{\"Value\":2}":1,"{\"Value\":1}":2}}""", false)]
    [InlineData("""{"Orders":{"{\"Value\":0}":1}}""", """{"Orders":{"{}":1}}""", true)]
    [InlineData("""{"Named":["SortedOrdinal",{"a":[1,2],"b":[]}]}""", """{"Named":["SortedOrdinal",{"b":[],"a":[1,2]}]}""", true)]
    [InlineData("""{"Named":["SortedOrdinal",{"a":[1,2]}]}""", """{"Named":["SortedOrdinal",{"a":[2,1]}]}""", false)]
    [InlineData("""{"Paid":{"Card":{"Amount":1}}}""", """{"Paid":{"Card":{"Amount":1,"Number":null}}}""", true)]
    [InlineData("""{"Paid":{"Card":{"Amount":0}}}""", """{"Paid":{"Cash":{"Amount":0}}}""", false)]
    [InlineData("""{"Marks":{"Marks":[],"Mean":"NaN"}}""", """{"Marks":{"Marks":[]}}""", true)]
    public void The_digest_should_see_only_the_content(string one, string other, bool areEqual) =>
        Assert.Equal(areEqual, StateMachineJson.Digest<Books>(Bytes(one)) == StateMachineJson.Digest<Books>(Bytes(other)));

    [Fact]
    public void A_command_should_be_sent_only_if_the_voters_of_each_release_read_it_alike()
    {
        Assert.Throws<ArgumentException>(() => StateMachineJson.WriteCommand(new Dictionary<OrderId, int> { [new(7)] = 1 }));
        Assert.Throws<ArgumentException>(() => StateMachineJson.WriteCommand(new HashSet<string>(AnyCase)));
        Assert.Throws<ArgumentException>(() => StateMachineJson.WriteCommand(new Tender(new Cash(1))));
        Assert.Throws<ArgumentException>(() => StateMachineJson.WriteCommand(double.NaN));

        Assert.Empty(StateMachineJson.ReadCommand<Average>(StateMachineJson.WriteCommand(new Average([]))).Marks);
        Assert.Equal(new Cash(1), StateMachineJson.ReadCommand<Either<int>>(StateMachineJson.WriteCommand<Either<int>>(new Cash(1))).Value);
    }

    [Fact]
    public void A_stored_command_should_succeed_or_fail_as_with_plain_JSON()
    {
        IReplicatedStateMachine failing = new Answering<Average>(new([]));
        IReplicatedStateMachine paying = new Answering<Tender>(new Cash(1));

        Assert.Throws<ArgumentException>(() => failing.Apply(Bytes("1")));
        Assert.Throws<JsonException>(() => paying.Apply(Bytes("\"NaN\"")));
        var (shown, paid) = (failing.Query(Bytes("1")), paying.Apply(Bytes("1")));

        Assert.Equal(("0", "1"), (Encoding.UTF8.GetString(failing.Save().Span), Encoding.UTF8.GetString(paying.Save().Span)));
        Assert.Empty(StateMachineJson.Instance.Read<Average>(shown).Marks);
        Assert.Equal(new Cash(1), StateMachineJson.Instance.Read<Tender>(paid).Value);
    }

    private static byte[] Bytes(string json) => Encoding.UTF8.GetBytes(json);

    private static string Write<T>(T value) => Encoding.UTF8.GetString(StateMachineJson.Save(value));

    private sealed record Books(Dictionary<OrderId, int> Orders, IDictionary<string, int[]> Named, Tender Paid, Average Marks);

    private sealed class Answering<T>(T answer) : ReplicatedStateMachine<double, double, T>(0)
    {
        protected override (double, T) Apply(double state, double command) => (state + command, answer);
    }
}
