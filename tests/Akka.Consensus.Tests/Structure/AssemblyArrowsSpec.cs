using Xunit;

namespace Akka.Consensus.Tests.Structure;

/// <summary>Analyzes its own assembly: each of the types below is referenced in exactly one way.</summary>
public sealed class AssemblyArrowsSpec
{
    [Fact]
    public void Every_way_to_refer_to_a_type_should_be_seen()
    {
        var seen = new AssemblyArrows().Of(typeof(Referring).Assembly.Location).Where(arrow => arrow.From.Name == nameof(Referring))
            .Select(arrow => arrow.To.Name);

        Assert.Equal(
            [
                nameof(InArray), nameof(InAsyncMethod), nameof(InAttribute), nameof(InBase), nameof(InBody), nameof(InConstraint),
                    nameof(InField),
                nameof(InGenericArgument), nameof(InLambda), nameof(InNestedType), nameof(InParameter), nameof(InTypeOf),
                    nameof(InterfaceOfIt),
            ],
            seen.Order(StringComparer.Ordinal));
    }
}

internal class InBase;

internal interface InterfaceOfIt;

[AttributeUsage(AttributeTargets.Class)]
internal sealed class InAttribute : Attribute;

internal sealed class InField;

internal sealed class InGenericArgument;

internal sealed class InParameter;

internal sealed class InArray;

internal interface InConstraint;

internal static class InBody
{
    public static int Value => 1;
}

internal static class InLambda
{
    public static int Value => 1;
}

internal static class InAsyncMethod
{
    public static int Value => 1;
}

internal sealed class InNestedType;

internal sealed class InTypeOf;

[InAttribute]
internal sealed class Referring : InBase, InterfaceOfIt
{
    public InField? Field { get; set; }

    public List<Dictionary<string, InGenericArgument>> Generic { get; } = [];

    public static int Call(InParameter parameter, InArray[] array) => parameter.GetHashCode() + array.Length + InBody.Value;

    public static Func<int> Lambda() => () => InLambda.Value;

    public static async Task<int> CallAsync()
    {
        await Task.Yield();
        return InAsyncMethod.Value;
    }

    public static string Name<T>()
        where T : InConstraint => typeof(InTypeOf).Name + typeof(T).Name;

    private sealed class Nested
    {
        public InNestedType? Field { get; set; }
    }
}
