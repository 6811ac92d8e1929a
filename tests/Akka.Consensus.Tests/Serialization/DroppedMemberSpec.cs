using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Serialization;

/// <summary>The reader of our JSON knows when it has dropped a member with a value.</summary>
public sealed class DroppedMemberSpec
{
    private static readonly CheckedJson Json = new(new());

    [Theory]
    [InlineData("""{"Seats":5,"Bonus":50}""", "Tenant.Bonus")]
    [InlineData("""{"Bonus":true,"Seats":5}""", "Tenant.Bonus")]
    [InlineData("""{"Bonus":0.01}""", "Tenant.Bonus")]
    [InlineData("""{"Bonus":"0"}""", "Tenant.Bonus")]
    [InlineData("""{"Bonus":[0]}""", "Tenant.Bonus")]
    [InlineData("""{"Bonus":{"ada":0}}""", "Tenant.Bonus")]
    [InlineData("""{"Seats":5,"seats":7}""", "Tenant.seats")]
    [InlineData("""{"Home":{"City":"Oslo","Zip":1}}""", "Site.Zip")]
    [InlineData("""{"Sites":{"a":[{},null,{"Zip":1}]}}""", "Site.Zip")]
    [InlineData("""{"Spot":{"Row":1,"Floor":1}}""", "Spot.Floor")]
    [InlineData("""{"Plan":{"kind":"paid","Price":1,"Tax":1}}""", "Paid.Tax")]
    [InlineData("""{"Plan":{"kind":"gift"}}""", "Plan.kind")]
    [InlineData("""{"Contact":{"Zip":1}}""", "Site.Zip")]
    [InlineData("""{"Sites":{"a":[{"Street":"High"}]}}""", "Site.Street")]
    [InlineData("""{"Home":{"Colour":"red"}}""", "Site.Colour")]
    public void A_member_with_a_value_should_be_named(string json, string member) => Assert.Equal(member, Dropped<Tenant>(json));

    [Theory]
    [InlineData("""{"A":null,"B":0,"C":0.00,"D":false,"E":"","F":[],"G":{ },"Seats":5}""")]
    [InlineData("""{"A":"00000000-0000-0000-0000-000000000000","B":"0001-01-01T00:00:00\u002B00:00","C":"00:00:00"}""")]
    [InlineData("""{"Colour":{"Red":1},"Home":{"Street":"High"}}""")]
    [InlineData("""{"Computed":{"Zip":1},"Cache":1}""")]
    [InlineData("""{"Plan":{"kind":"paid","Price":1}}""")]
    [InlineData("""{"Open":{"Any":1},"Raw":{"Any":1}}""")]
    [InlineData("""{"\u0053eats":5}""")]
    public void A_blank_retired_computed_or_kept_member_should_be_no_loss(string json) => Assert.Null(Dropped<Tenant>(json));

    [Theory]
    [InlineData(null, true, 0, null)]
    [InlineData(0, true, 0, "Spot.Limit")]
    [InlineData(null, false, 0, "Spot.IsOpen")]
    [InlineData(null, true, null, "Spot.Floor")]
    public void A_blank_value_that_is_not_the_default_should_be_named(int? limit, bool isOpen, int? floor, string? member)
    {
        List<LaterSpot> spots = [new(1), new(0, limit, floor) { IsOpen = isOpen }];

        foreach (var json in new[] { Json.Write(spots, out _), Json.WriteState(spots, out _) })
        {
            // A default that is not blank counts as a value in any case.
            var text = Encoding.UTF8.GetString(json).Replace(""","IsOpen":true""", "", StringComparison.Ordinal);
            Assert.Equal(member, Dropped<List<Spot>>(text));
            Assert.Equal(spots, Json.Read<List<LaterSpot>>(json, out _));
            Assert.Equal(spots, JsonSerializer.Deserialize<List<LaterSpot>>(json));
        }

        // The digest of a request depends on these bytes.
        Assert.Equal(JsonSerializer.SerializeToUtf8Bytes(spots), Json.WriteUnchecked(spots));
    }

    [Fact]
    public void A_blank_value_should_count_whatever_decides_its_default()
    {
        Assert.Equal("Spot.Copy", DroppedOf(new Derived(Row: 5) { Copy = 0 }));
        Assert.Equal("Spot.IsOpen", DroppedOf(new Validated(Row: [1]) { IsOpen = false }));
        Assert.Equal("Spot.Note", DroppedOf(new Optional(Note: "", Items: null, Name: "")));
        Assert.Equal("Spot.Items", DroppedOf(new Optional(Note: null, Items: [], Name: "")));
        Assert.Null(DroppedOf(new Optional(Note: null, Items: null, Name: "")));
        Assert.Null(DroppedOf(new Optional(Note: null, Items: null, Name: ""), new(new() { WriteIndented = true })));

        static string? DroppedOf<T>(T later, CheckedJson? writer = null) =>
            Json.FindDropped<Spot>((writer ?? Json).Write(later, out _)) is { } dropped ? $"{dropped.Owner.Name}.{dropped.Name}" : null;
    }

    [Fact]
    public void What_the_serializer_adds_should_be_no_loss()
    {
        var references = new JsonSerializerOptions { ReferenceHandler = ReferenceHandler.Preserve };

        Assert.Null(Dropped<Paid>("""{"kind":"paid","Price":1}"""));
        Assert.Null(Dropped<Tenant>("""{"seats":1,"colour":1}""", new(JsonSerializerOptions.Web)));
        Assert.Null(Dropped<List<Site>>("""{"$id":"1","$values":[{"$id":"2"},{"$ref":"2"}]}""", new(references)));
        Assert.Equal("Site.Zip", Dropped<List<Site>>("""{"$id":"1","$values":[{"$id":"2","Zip":1}]}""", new(references)));
    }

    [Fact]
    public void A_name_in_another_case_should_be_read()
    {
        var tenant = Json.Read<Tenant>("""{ "seats": 5, "home": { "CITY": "Oslo" } }"""u8, out var dropped);

        Assert.Equal((5, "Oslo", null), (tenant?.Seats, tenant?.Home?.City, dropped));
        Assert.Equal(new Twins { Id = 1, ID = 2 }, Json.Read<Twins>("""{"ID":2,"Id":1}"""u8, out _));
    }

    [Fact]
    public void A_state_machine_should_not_restore_a_state_in_part()
    {
        IReplicatedStateMachine till = new Till();

        var refusal = Assert.Throws<InvalidOperationException>(() => till.Restore("""{"Sum":100}"""u8.ToArray()));
        till.Restore("""{"Total":100,"Sum":0,"Tips":3}"""u8.ToArray());

        Assert.Contains("""[JsonPropertyName("Sum")]""", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("""{"Total":100}"""u8.ToArray(), till.Save().ToArray());
    }

    [Fact]
    public void A_stored_command_should_keep_its_effect()
    {
        IReplicatedStateMachine till = new Till();

        till.Apply("""{"Total":1,"Discount":5}"""u8.ToArray());
        till.Apply("""{"total":100}"""u8.ToArray());

        Assert.Equal("""{"Total":1}"""u8.ToArray(), till.Save().ToArray());
    }

    [Fact]
    public void An_answer_with_more_members_should_be_shown_but_not_written()
    {
        var answer = StateMachineJson.Instance.Read<Takings>("""{"Total":1,"Tax":5}"""u8.ToArray());

        Assert.Equal(1, answer.Total);
        Assert.Matches("'Tax'", Assert.Throws<ArgumentException>(() => StateMachineJson.Instance.Write(answer)).Message);
    }

    private static string? Dropped<T>(string json, CheckedJson? reader = null)
    {
        (reader ?? Json).Read<T>(Encoding.UTF8.GetBytes(json), out var dropped);
        return dropped is null ? null : $"{dropped.Owner.Name}.{dropped.Name}";
    }

    [RetiredMembers("Colour", "Home.Street")]
    private sealed record Tenant(int Seats, Site? Home, ImmutableDictionary<string, Site?[]>? Sites, Spot? Spot, Plan? Plan,
        Contact Contact, Open? Open, JsonElement? Raw)
    {
        public Site? Computed => Home;

        [JsonIgnore]
        public int Cache { get; set; }
    }

    private sealed class Site
    {
        public string? City { get; init; }
    }

    private readonly record struct Spot(int Row);

    private sealed record LaterSpot(int Row, int? Limit = null, int? Floor = 0, bool IsTaken = false, string? Note = "")
    {
        public bool IsOpen { get; init; } = true;
    }

    private sealed record Derived(int Row)
    {
        public int Copy { get; init; } = Row;
    }

    private sealed record Validated(int[] Row)
    {
        public int[] Row { get; } = Row ?? throw new ArgumentNullException(nameof(Row));

        public bool IsOpen { get; init; } = true;
    }

    private sealed record Optional(string? Note, List<int>? Items, string Name)
    {
        public long Discount { get; init; }
    }

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind", IgnoreUnrecognizedTypeDiscriminators = true)]
    [JsonDerivedType(typeof(Paid), "paid")]
    private record Plan;

    private sealed record Paid(int Price) : Plan;

    private union Contact(string, Site);

    private sealed class Open
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; init; }
    }

    private sealed record Twins
    {
        public int Id { get; init; }

        public int ID { get; init; }
    }

    [RetiredMembers("Tips")]
    private sealed record Takings(long Total);

    private sealed class Till() : ReplicatedStateMachine<Takings, Takings, int>(new(0))
    {
        protected override (Takings, int) Apply(Takings state, Takings command) => (new(state.Total + command.Total), 0);
    }
}
