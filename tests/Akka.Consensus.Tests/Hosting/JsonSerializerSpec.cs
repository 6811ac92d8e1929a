using System.Runtime.Serialization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary><c>WithJsonSerializer</c>.</summary>
[Trait("Tier", "gate")]
public sealed class JsonSerializerSpec : TestBed
{
    public interface IData;

    public interface IOldData;

    public interface IAlsoData;

    public interface IClashing;

    public interface IUnnamed;

    public interface IUnused;

    [Fact]
    public async Task It_should_write_and_read_what_a_handwritten_serializer_does()
    {
        using var host = TestHost.Create(akka => akka.WithJsonSerializer<IData>(7001).WithHardenedSerialization());
        await host.StartAsync();
        var system = (ExtendedActorSystem)host.System();

        foreach (var value in new object[] { new Order("Grüße <ü>", 2), new Card(7) })
        {
            var written = Operations.Write(system, value);
            Assert.Equal((7001, value.GetType().Name), (written.Serializer, written.Manifest));
            Assert.Equal(JsonSerializer.SerializeToUtf8Bytes(value), written.Content.Bytes.ToArray());
            Assert.Equal(value, Operations.Read(system, written));
        }

        Assert.Equal("Sale", Operations.Write(system, new Purchase("book")).Manifest);
        Assert.Equal(nameof(Gift), Operations.Write(system, new Gift("book")).Manifest);
        Assert.Equal(new Purchase("book"), system.Serialization.Deserialize("""{"Article":"book"}"""u8.ToArray(), 7001, "Sale"));
    }

    [Theory]
    [InlineData("System.Text.StringBuilder", "{}", "[JsonManifest]")]
    [InlineData("Akka.Consensus.Tests.Hosting.JsonSerializerSpec+Order, Akka.Consensus.Tests", "{}", "[JsonManifest]")]
    [InlineData(nameof(Purchase), "{}", "[JsonManifest]")]
    [InlineData(nameof(Sale), "null", "cannot be read")]
    [InlineData(nameof(Order), "{", "cannot be read")]
    public void It_should_read_only_its_own_manifests_and_valid_JSON(string manifest, string json, string expected)
    {
        using var host = TestHost.Create(akka => akka.WithJsonSerializer<IData>(7001));

        var refusal = Assert.Throws<SerializationException>(() =>
            host.System().Serialization.Deserialize(Encoding.UTF8.GetBytes(json), 7001, manifest));

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_type_that_could_not_be_read_should_fail_when_it_is_written()
    {
        using var host = TestHost.Create(akka => akka.WithJsonSerializer<IData>(7001));
        var system = (ExtendedActorSystem)host.System();
        var withoutAssembly = new JsonManifests(typeof(IOutcome), []);

        Assert.Contains("is generic", Assert.Throws<SerializationException>(() => system.Serialization.Serialize(new Box<int>(1))).Message,
            StringComparison.Ordinal);
        Assert.Contains("Pass the assembly Akka.Consensus.Tests",
            Assert.Throws<SerializationException>(() => withoutAssembly.ManifestOf(typeof(Order))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void It_should_use_the_given_options_and_assemblies()
    {
        using var host = TestHost.Create(akka =>
            akka.WithJsonSerializer<IJsonOnSerialized>(7001, JsonSerializerOptions.Web, typeof(Remote).Assembly));

        Assert.Equal("""{"count":1}""", Encoding.UTF8.GetString(host.System().Serialization.Serialize(new Remote(1))));
    }

    [Fact]
    public async Task A_clash_should_fail_the_start_and_name_both_sides()
    {
        const string InHocon = "akka.actor.serializers.old = \"Akka.Consensus.Tests.Hosting.HandWrittenSerializer, Akka.Consensus.Tests\"";

        await RefusedAsync(akka => akka.WithJsonSerializer<IClashing>(7001), "+First", "+Second");
        await RefusedAsync(akka => akka.WithJsonSerializer<IUnnamed>(7001), "+Unnamed is empty");
        await RefusedAsync(akka => akka.WithJsonSerializer<IUnused>(7001), "No type");
        await RefusedAsync(akka => akka.WithJsonSerializer<object>(7001), "not an interface");
        foreach (var reserved in new[] { 0, 40, 2711, 2712 })
            await RefusedAsync(akka => akka.WithJsonSerializer<IData>(reserved), "is reserved");
        await RefusedAsync(akka => akka.WithJsonSerializer<IData>(7001).WithJsonSerializer<IOldData>(7001), "+IData", "+IOldData");
        await RefusedAsync(akka => akka.WithJsonSerializer<IData>(7001).WithJsonSerializer<IAlsoData>(7002), "+Order implements both");
        await RefusedAsync(akka => akka.WithJsonSerializer<IData>(7001).AddHocon(InHocon, HoconAddMode.Prepend), "HandWritten");
        await RefusedAsync(akka => akka.WithJsonSerializer<IData>(7001)
            .WithCustomSerializer("old", [], system => new HandWrittenSerializer(system)), "HandWritten");
    }

    [Theory]
    [InlineData(41, 1)]
    [InlineData(100, 1)]
    [InlineData(101, 0)]
    [InlineData(-41, 0)]
    public async Task An_id_that_Akka_reserves_for_later_should_work_with_a_warning(int identifier, int warnings)
    {
        var host = await StartMemberAsync(akka => akka.WithJsonSerializer<IData>(identifier));

        Assert.Equal(warnings, host.Problems().Count(line => line.Contains($"serializer id {identifier} ", StringComparison.Ordinal)));
        Assert.Equal(identifier, Operations.Write((ExtendedActorSystem)host.System(), new Card(7)).Serializer);
    }

    [Fact]
    public async Task The_checks_of_operations_should_find_lost_and_unknown_members_but_accept_a_rename()
    {
        using var old = TestHost.Create(akka => akka.WithJsonSerializer<IOldData>(7001).WithConsensusForDevelopment());
        using var host = TestHost.Create(akka => akka.WithJsonSerializer<IData>(7001).WithConsensusForDevelopment());
        await Task.WhenAll(old.StartAsync(), host.StartAsync());
        var (sender, reader) = ((ExtendedActorSystem)host.System(), (ExtendedActorSystem)old.System());

        Assert.Null(Send(new Purchase("book")));
        Assert.Contains("Complete the rollout", Send(new Purchase("book", Coupon: "free")), StringComparison.Ordinal);
        Assert.Contains("Count is lost", Send(new Lossy { Count = 1 }), StringComparison.Ordinal);
        await Task.WhenAll(old.StopAsync(), host.StopAsync());

        string? Send(object operation)
        {
            var sent = OperationChecks.Of(sender).Inspect(operation, Operations.Write(sender, operation), out var loss);
            return loss ?? OperationChecks.Of(reader).FindUnknownMember(sent, Operations.Read(reader, sent));
        }
    }

    private static async Task RefusedAsync(Action<AkkaConfigurationBuilder> configure, params string[] expected)
    {
        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(async () =>
        {
            using var host = TestHost.Create(configure);
            await host.StartAsync();
        });
        Assert.All(expected, text => Assert.Contains(text, refusal.Message, StringComparison.Ordinal));
    }

    public sealed record Order(string Article, int Count) : IData, IAlsoData;

    [JsonDerivedType(typeof(Card), "card")]
    public abstract record Payment : IData;

    public sealed record Card(int Number) : Payment;

    public sealed record Sale(string Article) : IOldData;

    [JsonManifest(nameof(Sale))]
    public record Purchase(string Article, string? Coupon = null) : IData;

    public sealed record Gift(string Article) : Purchase(Article);

    public sealed record Box<T>(T Value) : IData;

    public sealed record Lossy : IData
    {
        internal int Count { get; init; }
    }

    public sealed record Remote(int Count) : IJsonOnSerialized
    {
        public void OnSerialized()
        {
        }
    }

    public sealed record First : IClashing;

    [JsonManifest(nameof(First))]
    public sealed record Second : IClashing;

    [JsonManifest("")]
    public sealed record Unnamed : IUnnamed;
}
