using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>Which saved states count as equal. Each pair stands for what two processes write.</summary>
public sealed class DigestSpec
{
    [Theory(DisplayName = "The order of a hashed collection, and a member that new code adds without a value, should be no difference")]
    [InlineData("""{"Stock":{"a":1,"b":2}}""", """{"Stock":{"b":2,"a":1}}""")]
    [InlineData("""{"Tags":["a","b"]}""", """{"Tags":["b","a"]}""")]
    [InlineData("""{"Next":{"$type":"box","Tags":["a","b"]}}""", """{"Next":{"$type":"box","Tags":["b","a"]}}""")]
    [InlineData("""{"Sum":70}""", """{"Sum":70,"Tags":[],"Stock":{},"Next":null,"Twice":140}""")]
    [InlineData("""{}""", """{"Sum":0}""")]
    public void Equal_states_should_have_one_digest(string one, string other) => Assert.Equal(Digest(one), Digest(other));

    [Theory(DisplayName = "Another value, place or order of a list should be a difference")]
    [InlineData("""{"Sum":70}""", """{"Sum":100}""")]
    [InlineData("""{"Sum":12}""", """{"Sum":21}""")]
    [InlineData("""{"Stock":{"a":1,"b":2}}""", """{"Stock":{"a":2,"b":1}}""")]
    [InlineData("""{"Stock":{"a":0}}""", """{"Stock":{}}""")]
    [InlineData("""{"Queue":["a","b"]}""", """{"Queue":["b","a"]}""")]
    [InlineData("""{"Queue":[""]}""", """{"Queue":[]}""")]
    [InlineData("""{"Queue":["a"]}""", """{"Tags":["a"]}""")]
    [InlineData("""{"Next":{"$type":"box","Queue":["a","b"]}}""", """{"Next":{"$type":"box","Queue":["b","a"]}}""")]
    public void Different_states_should_differ(string one, string other) => Assert.NotEqual(Digest(one), Digest(other));

    [Fact(DisplayName = "Bytes of an unknown format should be compared without their order")]
    public void Unknown_bytes_should_be_compared_without_their_order()
    {
        Assert.Equal(SavedState.DigestInAnyOrder("a=1;b=2;"u8), SavedState.DigestInAnyOrder("b=2;a=1;"u8));
        Assert.NotEqual(SavedState.DigestInAnyOrder("a=1;b=2;"u8), SavedState.DigestInAnyOrder("a=1;b=3;"u8));
    }

    private static long Digest(string json) => StateMachineJson.Digest<State>(Encoding.UTF8.GetBytes(json));

    private sealed record State(long Sum, ImmutableDictionary<string, int> Stock, ImmutableHashSet<string> Tags,
        ImmutableList<string> Queue, Part? Next)
    {
        public long Twice => 2 * Sum;
    }

    [JsonDerivedType(typeof(Box), "box")]
    private abstract record Part;

    private sealed record Box(ImmutableSortedSet<string> Tags, string[] Queue) : Part;
}
