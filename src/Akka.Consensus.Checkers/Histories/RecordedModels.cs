using System.Globalization;
using Akka.Consensus.Checkers.Models;

namespace Akka.Consensus.Checkers.Histories;

/// <summary>Converts recorded operations into those of a model. Line numbers serve as times. Failed operations are left out.</summary>
public static class RecordedModels
{
    /// <summary>
    /// Converts operations of registers. <c>read</c> returns its value, <c>write</c> has it as the argument, and <c>cas</c> has a list of
    /// the expected and the new value. The answers of <c>write</c> and <c>cas</c> are ignored.
    /// </summary>
    /// <param name="operations">The recorded operations.</param>
    /// <param name="areKeyed">Whether an operation without a key is an error. If not, it belongs to a single register without a
    /// key.</param>
    /// <exception cref="HistoryFormatException">There is an unknown operation, or a required key or value is missing.</exception>
    public static IReadOnlyList<(Datum Key, Operation<RegisterOp<Datum>> Operation)> ToRegisters(
        IEnumerable<RecordedOperation> operations, bool areKeyed) =>
        Convert(operations, o => o.F switch
        {
            _ when areKeyed && o.Key is null => throw new HistoryFormatException(o.Call, "'key' is missing"),
            "read" => RegisterOp.Read(o.Outcome == Outcome.Ok ? o.Answer ?? throw Missing(o.Return, "read") : Datum.Nil),
            "write" => RegisterOp.Write(o.Argument ?? throw Missing(o.Call, "write")),
            "cas" => (o.Argument ?? throw Missing(o.Call, "cas")) is { Items: [var expected, var value] }
                ? RegisterOp.CompareAndSet(expected, value)
                : throw new HistoryFormatException(o.Call, "the value of a cas is not a list of two: the expected value and the new one"),
            _ => throw NoSuch(o, "read, write or cas"),
        });

    /// <summary>
    /// Converts operations of locks: <c>acquire</c> and <c>release</c>. The owner is the process. Numbers in the answer of an acquire, or
    /// in the argument of a release, are fencing tokens.
    /// </summary>
    /// <param name="operations">The recorded operations.</param>
    /// <param name="areFenced">Whether a grant without a token, or with one that is not a number, is an error. Nil is an unknown
    /// token.</param>
    /// <exception cref="HistoryFormatException">There is an unknown operation, or a token is missing.</exception>
    public static IReadOnlyList<(Datum Key, Operation<LockOp> Operation)> ToLocks(
        IEnumerable<RecordedOperation> operations, bool areFenced) =>
        Convert(operations, o => o.F switch
        {
            "acquire" when !areFenced || o.Outcome != Outcome.Ok => LockOp.Acquire(o.ProcessNumber),
            "acquire" => LockOp.Acquire(o.ProcessNumber, Token(o.Answer ?? throw Missing(o.Return, "acquire"), o.Return)),
            "release" when !areFenced => LockOp.Release(o.ProcessNumber),
            "release" => LockOp.Release(o.ProcessNumber, Token(o.Argument, o.Call) ?? o.Answer?.Number),
            _ => throw NoSuch(o, "acquire or release"),
        });

    private static IReadOnlyList<(Datum Key, Operation<TOp> Operation)> Convert<TOp>(
        IEnumerable<RecordedOperation> operations, Func<RecordedOperation, TOp> contentOf) =>
        [.. operations
            .Select(o => (o.Outcome, Key: o.Key ?? Datum.Nil,
            Operation: new Operation<TOp>(o.ProcessNumber, contentOf(o), o.Call, o.Return)))
            .Where(o => o.Outcome != Outcome.Failed)
            .Select(o => (o.Key, o.Operation))];

    private static decimal? Token(Datum? value, long line)
    {
        if (value is null || value.Equals(Datum.Nil))
            return null;
        return value.Number ?? throw new HistoryFormatException((int)line, $"a token must be a number, but is {value}");
    }

    private static HistoryFormatException Missing(long line, string f) =>
        new((int)line, $"'value' is missing: {f} needs one, even if it is null");

    private static HistoryFormatException NoSuch(RecordedOperation operation, string what) =>
        new(operation.Call, string.Create(CultureInfo.InvariantCulture, $"'{operation.F}' is not an operation of this model: "
            + $"must be {what}"));
}
