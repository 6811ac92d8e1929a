using Akka.Consensus.Checkers.Transactions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Checkers;

/// <summary>
/// "a+13 x0 Y" is a call of a from time 1 to 3 that is committed (+), aborted (-) or open (?). It reads version 0 of x, and writes y.
/// "xab" means that a and then b have written x.
/// </summary>
public sealed class StrictSerializabilitySpec
{
    [Theory]
    [InlineData("a+12 x0 X, b+34 x1 X, c+56 x2", "xab")]
    [InlineData("a+12 X, b+23 x0", "xa")]
    [InlineData("a?12 X, b+34 x0, c+56 x1", "xa")]
    [InlineData("a?12 X, b-12 X, c+34 x0", "")]
    [InlineData("a-01 X, a?23 X, b+45 x1 X, a+67 x0 X", "xab")]
    [InlineData("a?12 X, a-34 X, a?56 X", "xa")]
    [InlineData("a?14 X, a-35 X", "xa")]
    public void A_legal_history_should_pass(string calls, string writers) => Assert.Empty(Check(calls, writers));

    [Theory]
    [InlineData("a+19 X Y, b+19 X Y", "xab yba", "a -(ww x)-> b -(ww y)-> a")] // write cycle
    [InlineData("a+19 X y1, b+19 Y x1", "xa yb", "b -(wr y)-> a -(wr x)-> b")] // circular information flow
    [InlineData("a+19 x0 X, b+19 x0 X", "xab", "a -(ww x)-> b -(rw x)-> a")] // lost update
    [InlineData("a+19 y0 X, b+19 x0 Y", "xa yb", "a -(rw y)-> b -(rw x)-> a")] // write skew
    [InlineData("a?19 X Y, b+19 x1 y0", "xa ya", "a -(wr x)-> b -(rw y)-> a")] // read skew
    [InlineData("a+12 X, c+13 y0, b+45 x0", "xa", "b -(rw x)-> a -(real time)-> b")] // stale read
    [InlineData("a-01 X, b+23 x1, a+45 X", "xa", "a -(wr x)-> b -(real time)-> a")] // read from the future
    [InlineData("a+12 X", "", "lost its write of x")]
    [InlineData("a?12 X Y", "xa", "lost its write of y")]
    [InlineData("a+12 X, a+34 X", "xaa", "written x 2 times")]
    [InlineData("a-12 X", "xa", "was aborted")]
    [InlineData("a+12 X, a-34 X", "xa", "aborted after its commit")]
    [InlineData("a?12 X, a-34 X", "xa", "had already ended")]
    [InlineData("a-12 X, b+12 x1", "", "never committed")]
    [InlineData("a+12 x0, b+34 X, a+56 x1", "xb", "different versions")]
    [InlineData("a+12 x0", "xb", "never called")]
    public void An_anomaly_should_be_described(string calls, string writers, string expected) =>
        Assert.Contains(expected, Assert.Single(Check(calls, writers)), StringComparison.Ordinal);

    [Fact]
    public void A_long_history_should_not_overflow_the_stack()
    {
        var calls = Enumerable.Range(0, 30_000)
            .Select(i => new TransactionCall($"t{i}", i, i, IsCommitted: true, ["x"], new Dictionary<string, int> { ["x"] = i })).ToList();

        Assert.Empty(StrictSerializability.FindAnomalies(calls, calls.ToLookup(_ => "x", call => call.Id)));
    }

    private static IReadOnlyList<string> Check(string calls, string writers) => StrictSerializability.FindAnomalies(
        calls.Split(", ").Select(call => new TransactionCall(call[..1], call[2], call[3], call[1] == '?' ? null : call[1] == '+',
            [.. call.Where(char.IsUpper).Select(key => $"{char.ToLowerInvariant(key)}")],
            call.Split(' ').Where(word => word.Length == 2).ToDictionary(read => read[..1], read => read[1] - '0'))),
        writers.Split(' ').SelectMany(key => key.Skip(1), (key, id) => (Key: key[..1], Id: $"{id}")).ToLookup(w => w.Key, w => w.Id));
}
