using System.Runtime.CompilerServices;
using System.Text.Json;
using Akka.Consensus.Objects;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>The checks of the application's objects see the cases of a union, although its value is declared as an object.</summary>
public sealed class UnionSpec
{
    private readonly CheckedJson _json = new(new JsonSerializerOptions());

    [Theory]
    [InlineData(typeof(Payment), null)]
    [InlineData(typeof(Id), null)]
    [InlineData(typeof(Lines), "Lines.Value")]
    [InlineData(typeof(Step), "Step.Value")]
    public void A_union_should_be_as_immutable_as_its_cases(Type type, string? member) =>
        Assert.Equal(member, Immutability.FindMutablePart(type));

    [Fact]
    public void A_union_should_be_refused_only_if_its_case_does_not_come_back()
    {
        Assert.Null(LossOf<Lines>(new List<int> { 1 }));
        Assert.Null(LossOf<Step>(new Draft { Text = "a" }));
        Assert.Null(LossOf(new Id(3)));
        Assert.Null(LossOf<Payment>(new Cash(1)));

        Assert.Contains("reverse order", _json.FindProblem(typeof(History)), StringComparison.Ordinal);
    }

    private string? LossOf<T>(T value)
    {
        _json.Write(value, out var ofValue);
        _json.WriteState(value, out var ofState);
        Assert.Equal(ofValue, ofState);
        return ofValue;
    }

    private union Payment(Cash, Card);

    private union Lines(List<int>, int);

    private union Step(Draft, int);

    private union History(Stack<int>, int);

    private sealed record Cash(decimal Amount);

    private sealed record Card(string Number);

    private sealed class Draft
    {
        public string Text { get; set; } = "";
    }

    [Union]
    private sealed class Id : IUnion
    {
        public Id(int value) => Value = value;

        public Id(string value) => Value = value;

        public object? Value { get; }
    }
}
