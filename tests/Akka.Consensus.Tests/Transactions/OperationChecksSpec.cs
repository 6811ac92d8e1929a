using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Google.Protobuf.WellKnownTypes;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Operations whose members are not plain data, with real serializers.</summary>
public sealed class OperationChecksSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private OperationChecks Checks => OperationChecks.Of(node.System);

    [Fact]
    public void A_value_that_each_read_generates_again_should_count_as_lost()
    {
        Inspect(new Stamped(1), out var loss);

        Assert.Contains("Stamped.Id is lost", loss, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lost_comparer_and_a_reversed_stack_should_be_refused_with_any_serializer()
    {
        Inspect(new Tagging(new(StringComparer.OrdinalIgnoreCase) { "a" }), out var ofSet);
        Inspect(new Undo(new([1, 2])), out var ofStack);

        Assert.Contains("comparer of Tagging.Tags", ofSet, StringComparison.Ordinal);
        Assert.Contains("stack in Undo.Steps", ofStack, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_that_is_read_back_as_another_kind_should_be_refused()
    {
        object[] values = [Guid.NewGuid(), DayOfWeek.Friday, TimeSpan.FromHours(1), DateTimeOffset.UnixEpoch, "2020-01-01T10:00:00+02:00"];

        Assert.All(values, value =>
        {
            Inspect(new Note(value), out var loss);
            Assert.Contains($"The {value.GetType().Name} in Note.Value is read back as", loss, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_number_should_be_accepted_in_a_wider_type()
    {
        Inspect(new Note((short)3), out var loss);

        Assert.Null(loss);
    }

    [Fact]
    public void The_default_serializer_should_not_drop_the_seconds_of_a_time()
    {
        var (exact, cut) = (new Alarm(new TimeOnly(10, 11, 12)), new Alarm(new TimeOnly(10, 11)));

        Assert.Contains("Alarm.At loses its seconds", Checks.FindLoss(exact, cut), StringComparison.Ordinal);
        Assert.Null(Checks.FindLoss(cut, cut with { }));
    }

    [Fact]
    public void A_struct_that_cannot_be_compared_with_its_default_should_be_accepted()
    {
        var order = new Order([new Sku("tea")]);

        var written = Inspect(order, out var loss);

        Assert.Null(loss);
        Assert.Null(Checks.FindUnknownMember(written, order));
    }

    [Fact]
    public void A_computed_field_of_another_release_should_not_count_as_unknown()
    {
        var move = new Move("ada", 100);

        Assert.Null(Checks.FindUnknownMember(WithComputedField(move), move));
    }

    [Fact]
    public void The_same_bytes_should_prove_nothing_for_protobuf_which_keeps_unknown_fields()
    {
        var message = new Int64Value { Value = 100 };

        Assert.NotNull(Checks.FindUnknownMember(WithComputedField(message), message));
    }

    private Operation WithComputedField(object operation) =>
        Inspect(operation, out _) with { Members = Inspect(new ComputedMove("ada", 100), out _).Members };

    private Operation Inspect(object operation, out string? loss) =>
        Checks.Inspect(operation, Operations.Write((ExtendedActorSystem)node.System, operation), out loss);

    private sealed record Stamped(long Amount)
    {
        public Guid Id { get; } = Guid.NewGuid();
    }

    private sealed record ComputedMove(string Account, long Amount)
    {
        internal bool IsCredit { get; } = Amount > 0;
    }

    private sealed record Tagging(HashSet<string> Tags);

    private sealed record Note(object Value);

    private sealed record Alarm(TimeOnly At);

    private sealed record Undo(Stack<int> Steps);

    private sealed record Order(Sku[] Items);

    private readonly record struct Sku(string Code)
    {
        public bool Equals(Sku other) => Code.Trim() == other.Code.Trim();

        public override int GetHashCode() => Code.Trim().GetHashCode(StringComparison.Ordinal);
    }
}
