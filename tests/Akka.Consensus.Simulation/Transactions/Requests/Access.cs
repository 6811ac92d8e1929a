using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>The operation of one participant. It reads all its keys, and writes some.</summary>
/// <param name="Letters">One for each key, in upper case if the key is written.</param>
/// <param name="Refusals">The percentage of tries in which the participant refuses.</param>
internal sealed record Access(string Letters, int Refusals = 0)
{
    public string[] Keys { get; } = [.. Letters.Select(letter => $"{char.ToUpperInvariant(letter)}")];

    public IEnumerable<string> Written => Letters.Where(char.IsUpper).Select(letter => $"{letter}");

    public bool IsWrite => Letters.Any(char.IsUpper);

    public static Access Of(Operation operation) =>
        new(operation.Manifest, int.Parse($"{operation.Content}", CultureInfo.InvariantCulture));

    /// <summary>A result names the attempt that has produced it, and has the version of each key.</summary>
    public static Operation Result(TransactionId attempt, IEnumerable<int> versions) =>
        new(1, attempt.Value, Value.Of(string.Join(' ', versions)));

    public static IEnumerable<int> VersionsIn(Operation result) =>
        result.Content.ToString().Split(' ').Select(version => int.Parse(version, CultureInfo.InvariantCulture));

    public Operation ToOperation() => new(1, Letters, Value.Of($"{Refusals}"));

    public bool Overlaps(Access other) => Keys.Any(other.Keys.Contains);
}
